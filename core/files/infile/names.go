package infile

import (
	"path/filepath"
	"strings"
)

// IsYAML reports whether name has a YAML extension, and so is a path rather than a built-in name.
func IsYAML(name string) bool {
	name = strings.ToLower(name)
	return strings.HasSuffix(name, ".yaml") || strings.HasSuffix(name, ".yml")
}

// BaseName returns a YAML file's name without its directory and extension. It returns any other name
// unchanged.
func BaseName(name string) string {
	if !IsYAML(name) {
		return name
	}
	return strings.TrimSuffix(filepath.Base(name), filepath.Ext(name))
}
