package subprocess

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/holdfast-io/holdfast/internal/system/child"
)

// leftovers has the directories, both in the scratch directory of a test, that take in what killed programs leave.
// With the zero value, programs use the machine's temporary directory.
type leftovers struct {
	// temp is the temporary directory of all programs that have none of their own. They share it, as the processes of
	// one machine do, so a lock file in it still excludes.
	temp tempDir
	// links has a symbolic link to each file that a program has created in /dev/shm; see [child.LinksDir].
	links string
}

func newLeftovers(scratch string) (leftovers, error) {
	l := leftovers{tempDir(paddedDir(scratch, "tmp")), filepath.Join(scratch, child.LinksDir)}
	return l, errors.Join(ensureDir(string(l.temp)), ensureDir(l.links))
}

// addTo returns an environment that leads to the shared temporary directory.
func (l leftovers) addTo(env []string) []string {
	if l.temp == "" {
		return env
	}
	return append(l.temp.addTo(env), "HOLDFAST_TMPDIR="+filepath.Clean(os.TempDir())+"/")
}

// created notes a file in shared memory that a program has just created.
func (l leftovers) created(path string) {
	if info, err := os.Lstat(path); err == nil && l.links != "" {
		// A file that stays changes no verdict.
		_ = os.Symlink(path, filepath.Join(l.links, fmt.Sprint(inodeOf(info))))
	}
}

// RemoveSharedMemory removes the files in /dev/shm that the programs of a test have created, and that have not been
// replaced since. They stay until the test ends, because one of them may be a lock that outlives its holder.
func (o Options) RemoveSharedMemory() {
	dir := filepath.Join(o.Scratch, child.LinksDir)
	links, _ := os.ReadDir(dir) // no program may have started
	var directories []string
	for _, link := range links {
		path, _ := os.Readlink(filepath.Join(dir, link.Name()))
		info, err := os.Lstat(path)
		if isSame := err == nil && fmt.Sprint(inodeOf(info)) == link.Name(); isSame && os.Remove(path) != nil {
			directories = append(directories, path)
		}
	}
	slices.Sort(directories)
	for _, path := range slices.Backward(directories) {
		_ = os.Remove(path) // it may have files of unknown origin
	}
}

// paddedDir returns the path of a directory in scratch. The length of a path in the environment decides memory
// addresses, so it is always the same.
func paddedDir(scratch, name string) string {
	return filepath.Join(scratch, fmt.Sprintf("%0*s", 8+max(0, 40-len(scratch)), name))
}

// ensureDir creates a directory, but not its parent. The scratch directory must not be created again if the search has
// been killed, and its cleaner has removed it.
func ensureDir(dir string) error {
	if err := os.Mkdir(dir, 0o755); !errors.Is(err, os.ErrExist) {
		return err
	}
	return nil
}
