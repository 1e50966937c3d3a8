package database

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/holdfast-io/holdfast/internal/system/child"
)

// NewTemplate returns a template whose directory of data does not exist yet, and a function that removes it with the
// directories of its servers. The library is the path of the servers' preload library.
func NewTemplate(i Installation, library string, settings []string) (_ *Template, remove func() error, err error) {
	t := &Template{Installation: i, Library: library, Settings: settings}
	p := t.product()
	if !slices.Contains(sql.Drivers(), p.driver) {
		return nil, nil, fmt.Errorf("this build of holdfast has no %s client: set Servers to servers.Real()", i.Title())
	}
	if p.refusesRoot {
		t.UID = unprivilegedUser()
	}
	if remove, err = t.createRoot(); err != nil {
		return nil, nil, fmt.Errorf("create a directory for %s: %w", i.Title(), err)
	}
	t.Data = filepath.Join(t.Root, "template")
	return t, remove, nil
}

// Initialize gives the template an empty database. The remarks are about what a test then lacks.
func (t *Template) Initialize(ctx context.Context) (remarks []string, err error) {
	t.isNew = true
	return t.product().initialize(t, ctx)
}

// unprivilegedUser returns the user that runs the servers for root, whom PostgreSQL refuses. That user has no
// account, because the processes of a user such as nobody could otherwise log in.
func unprivilegedUser() int {
	const belowNobody = 65533
	if os.Geteuid() != 0 {
		return 0
	}
	for uid := belowNobody; ; uid-- {
		if _, err := user.LookupId(strconv.Itoa(uid)); err != nil {
			return uid
		}
	}
}

// lockFile is locked for as long as its directory is in use.
const lockFile = "database.lock"

func (t *Template) createRoot() (remove func() error, err error) {
	parent := t.tempDir()
	removeAbandoned(parent)
	if t.Root, err = child.TempDir(parent); err != nil {
		return nil, err
	}
	// The file gets its name when it is locked, or another process could take the directory for abandoned.
	lock, err := os.CreateTemp(t.Root, "")
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(t.Root))
	}
	remove = func() error { return errors.Join(os.RemoveAll(t.Root), lock.Close()) }
	err = errors.Join(
		syscall.Flock(int(lock.Fd()), syscall.LOCK_EX),
		os.Rename(lock.Name(), filepath.Join(t.Root, lockFile)),
		t.chown(t.Root))
	if err != nil {
		return nil, errors.Join(err, remove())
	}
	return remove, nil
}

// tempDir returns the temporary directory, unless the servers cannot use it.
func (t *Template) tempDir() string {
	const maxLength = 40 // leaves room in the 107 bytes of a socket's path
	dir, err := filepath.Abs(os.TempDir())
	isUsable := err == nil && len(dir) <= maxLength && !strings.ContainsAny(dir, "\"$`\\@() ")
	if isUsable && (t.UID == 0 || isPublic(dir)) {
		return dir
	}
	return "/tmp"
}

// isPublic reports whether every user can enter a directory.
func isPublic(dir string) bool {
	info, err := os.Stat(dir)
	return err == nil && info.Mode()&0o001 != 0 && (dir == "/" || isPublic(filepath.Dir(dir)))
}

// removeAbandoned removes the directories of searches that were killed together with their cleaner.
func removeAbandoned(parent string) {
	locks, _ := filepath.Glob(filepath.Join(parent, "holdfast-*", lockFile)) // a malformed pattern finds none
	for _, path := range locks {
		if !child.IsTempName(filepath.Base(filepath.Dir(path))) {
			continue
		}
		lock, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0)
		if err != nil {
			continue
		}
		info, err := lock.Stat()
		isOurs := err == nil && int(info.Sys().(*syscall.Stat_t).Uid) == os.Geteuid()
		if isOurs && syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil {
			_ = os.RemoveAll(filepath.Dir(path)) // the next start tries again
		}
		_ = lock.Close() // it was only read
	}
}

// chown gives a file to the user that runs the servers.
func (t *Template) chown(path string) error {
	if t.UID == 0 {
		return nil
	}
	return os.Lchown(path, t.UID, t.UID)
}

// run runs a program of the installation to its end.
func (t *Template) run(ctx context.Context, program string, args ...string) error {
	library, err := t.openLibrary()
	if err != nil {
		return err
	}
	defer library.Close()
	var output bytes.Buffer
	cmd := t.command(library, program, args...)
	cmd.Stderr = &output
	done, err := child.Start(cmd, syscall.SIGKILL)
	if err != nil {
		return t.explainStart(err)
	}
	kill := child.Tie(cmd.Process.Pid)
	select {
	case <-done:
	case <-ctx.Done():
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // it may have exited
		<-done
	}
	kill()
	if ctx.Err() == nil && !cmd.ProcessState.Success() {
		return fmt.Errorf("%s failed: %s", cmd.Path, lastErrors(output.String()))
	}
	return ctx.Err()
}

// command returns a program of the installation with the library. It has nothing of the user's environment, whose
// variables are meant for another server.
func (t *Template) command(library *os.File, program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.ExtraFiles = t.Root, []*os.File{library}
	cmd.Env = []string{"LD_PRELOAD=/proc/self/fd/3", "TZ=UTC", "PATH=/usr/bin:/bin"}
	if path := os.Getenv("LD_LIBRARY_PATH"); path != "" {
		cmd.Env = append(cmd.Env, "LD_LIBRARY_PATH="+path)
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // out of reach of Ctrl-C
	if t.UID != 0 {
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: uint32(t.UID), Gid: uint32(t.UID)}
	}
	return cmd
}

func (t *Template) explainStart(err error) error {
	if t.UID != 0 && errors.Is(err, os.ErrPermission) {
		return fmt.Errorf("PostgreSQL refuses root, and an unprivileged user cannot run it: %w. "+
			"Install it where every user can read it, or run holdfast as an ordinary user", err)
	}
	return err
}
