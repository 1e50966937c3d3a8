package child

import (
	"os"
	"path/filepath"
	"testing"
)

func TestATemporaryDirectoryIsRecognizedByItsName(t *testing.T) {
	dir, err := TempDir(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer os.Remove(dir)
	if !IsTempName(filepath.Base(dir)) || IsTempName("holdfast-fixtures-2") {
		t.Errorf("%s is not distinguished from a user's directory", dir)
	}
}
