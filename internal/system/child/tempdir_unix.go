//go:build unix

package child

import (
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
)

// cleaners has a pipe for each parent of temporary directories. When it closes, as it does however
// this process ends, a shell removes the directories that are left.
var cleaners struct {
	sync.Mutex
	pipes map[string]*os.File
}

// TempDir creates a directory in parent that does not outlive this process, even after kill -9.
// The caller should still remove it when it is done.
func TempDir(parent string) (string, error) {
	root, err := filepath.Abs(parent)
	if err != nil {
		return "", err
	}
	cleaners.Lock()
	defer cleaners.Unlock()
	if cleaners.pipes == nil {
		cleaners.pipes = map[string]*os.File{}
	}
	if _, ok := cleaners.pipes[root]; !ok {
		cleaners.pipes[root] = startCleaner(filepath.Join(root, tempPrefix))
	}
	return os.MkdirTemp(root, tempPrefix)
}

// cleanerScript removes what begins with $0, once its input ends. The second attempt comes after the children have
// died, which may still write during the first, or create a directory again after it. The files of [LinksDir] go
// first, in several rounds, because a directory can be removed only after its files.
const cleanerScript = `read -r _
set -- "$0"*
[ -e "$1" ] || exit 0
again=yes
while [ -n "$again" ]; do
	again=
	for link in "$0"*/` + LinksDir + `/*; do
		[ -e "$link" ] && path=$(readlink -- "$link") && [ "$(stat -c %i -- "$path")" = "${link##*/}" ] || continue
		if rm -f -- "$path" || rmdir -- "$path"; then again=yes; fi
	done
done
rm -rf -- "$@"
sleep 1
chmod -R u+rwX -- "$@"
rm -rf -- "$@"`

// startCleaner returns nil if there is no shell. Then only kill -9 leaves a directory behind.
func startCleaner(prefix string) *os.File {
	r, w, err := os.Pipe()
	if err != nil {
		return nil
	}
	defer r.Close()
	cmd := exec.Command("/bin/sh", "-c", cleanerScript, prefix)
	cmd.Stdin, cmd.Dir, cmd.Env = r, "/", []string{"PATH=/usr/bin:/bin:" + os.Getenv("PATH")}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // out of reach of Ctrl-C
	if cmd.Start() != nil {
		w.Close()
		return nil
	}
	return w
}
