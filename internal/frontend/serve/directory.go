package serve

import (
	"io/fs"
	"os"
)

// directory is the path of the served directory. It is opened anew for each access, because it may be created,
// or deleted and created again, while the server runs. Its methods are those of [os.Root].
type directory string

func inRoot[T any](d directory, access func(*os.Root) (T, error)) (result T, err error) {
	root, err := os.OpenRoot(string(d))
	if err != nil {
		return result, err
	}
	defer root.Close()
	return access(root)
}

func (d directory) OpenFile(name string, flag int, mode os.FileMode) (*os.File, error) {
	return inRoot(d, func(root *os.Root) (*os.File, error) { return root.OpenFile(name, flag, mode) })
}

func (d directory) Stat(name string) (fs.FileInfo, error) {
	return inRoot(d, func(root *os.Root) (fs.FileInfo, error) { return root.Stat(name) })
}

// Open implements [fs.FS].
func (d directory) Open(name string) (fs.File, error) {
	return inRoot(d, func(root *os.Root) (fs.File, error) { return root.FS().Open(name) })
}

// ReadDir implements [fs.ReadDirFS].
func (d directory) ReadDir(name string) ([]fs.DirEntry, error) {
	return inRoot(d, func(root *os.Root) ([]fs.DirEntry, error) { return fs.ReadDir(root.FS(), name) })
}
