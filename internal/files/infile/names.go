package infile

import (
	"path/filepath"
	"strings"
)

// IsYAML tells the path of a file, where a name may stand too, by its ending.
func IsYAML(name string) bool {
	name = strings.ToLower(name)
	return strings.HasSuffix(name, ".yaml") || strings.HasSuffix(name, ".yml")
}

// Called is what a YAML file is called: its name without folder and ending. A word that is
// none stays as it is.
func Called(name string) string {
	if !IsYAML(name) {
		return name
	}
	return strings.TrimSuffix(filepath.Base(name), filepath.Ext(name))
}
