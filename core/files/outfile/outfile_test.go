package outfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func holds(t *testing.T, path, want string) {
	t.Helper()
	if b, err := os.ReadFile(path); err != nil || string(b) != want {
		t.Errorf("%s holds %q (%v), not %q", path, b, err, want)
	}
}

// lists wants nothing else in a directory: no temporary file may stay.
func lists(t *testing.T, directory string, want ...string) {
	t.Helper()
	entries, err := os.ReadDir(directory)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%s has %v, not %v", directory, got, want)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestWriteReplacesWholeFiles(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "res.json")
	must(t, Write(path, []byte("first")))
	holds(t, path, "first")
	mask := syscall.Umask(0)
	syscall.Umask(mask)
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != Mode&^fs.FileMode(mask) {
		t.Errorf("the mode of a new file is %v (%v)", info.Mode(), err)
	}
	must(t, os.Chmod(path, 0o640))
	old, err := os.Open(path)
	must(t, err)
	defer old.Close()
	must(t, Write(path, []byte("second, which is longer")))
	holds(t, path, "second, which is longer")
	if b, err := io.ReadAll(old); err != nil || string(b) != "first" {
		t.Errorf("who has the old file open reads %q, %v: it was not replaced whole", b, err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o640 {
		t.Errorf("the mode of the old file became %v (%v)", info.Mode(), err)
	}
	lists(t, dir, "res.json")
}

// Regression test: a directory named like a temporary file was deleted with its contents.
func TestNeighboursStay(t *testing.T) {
	dir := t.TempDir()
	must(t, os.MkdirAll(filepath.Join(dir, "res.json.tmp", "precious"), 0o755))
	must(t, Write(filepath.Join(dir, "res.json"), []byte("x")))
	lists(t, dir, "res.json", "res.json.tmp")
	lists(t, filepath.Join(dir, "res.json.tmp"), "precious")

	must(t, os.MkdirAll(filepath.Join(dir, "folder", "precious"), 0o755))
	for _, f := range []func() error{
		func() error { return Write(filepath.Join(dir, "folder"), []byte("x")) },
		func() error { return Check(filepath.Join(dir, "folder")) },
		func() error { return Check(filepath.Join(dir, "none") + "/") },
		func() error { return Check(".") },
	} {
		if err := f(); !errors.Is(err, ErrFolder) {
			t.Errorf("a directory as target: %v", err)
		}
	}
	lists(t, filepath.Join(dir, "folder"), "precious")
	lists(t, dir, "folder", "res.json", "res.json.tmp")
}

func TestWriteFollowsLinks(t *testing.T) {
	dir := t.TempDir()
	must(t, os.MkdirAll(filepath.Join(dir, "real", "deep"), 0o755))
	must(t, os.WriteFile(filepath.Join(dir, "real", "res.json"), []byte("old"), 0o644))
	must(t, os.Symlink("real/deep", filepath.Join(dir, "way")))
	must(t, os.Symlink("way/../res.json", filepath.Join(dir, "second"))) // real/res.json, not res.json
	must(t, os.Symlink("second", filepath.Join(dir, "first")))
	must(t, Write(filepath.Join(dir, "first"), []byte("new")))
	holds(t, filepath.Join(dir, "real", "res.json"), "new")
	for _, link := range []string{"first", "second"} {
		if info, err := os.Lstat(filepath.Join(dir, link)); err != nil || info.Mode()&fs.ModeSymlink == 0 {
			t.Errorf("the link %s is now %v (%v)", link, info.Mode(), err)
		}
	}
	must(t, os.Symlink("real/fresh", filepath.Join(dir, "dangling")))
	must(t, Write(filepath.Join(dir, "dangling"), []byte("fresh")))
	holds(t, filepath.Join(dir, "real", "fresh"), "fresh")
	lists(t, filepath.Join(dir, "real"), "deep", "fresh", "res.json")

	must(t, os.Symlink("loop", filepath.Join(dir, "loop")))
	if err := Write(filepath.Join(dir, "loop"), nil); err == nil {
		t.Error("a link to itself was written to")
	}
}

// TestWriteIntoWhatIsNoFile uses a FIFO and, for root, a device node of its own.
func TestWriteIntoWhatIsNoFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "fifo")
	must(t, unix.Mkfifo(path, 0o644))
	must(t, Check(path)) // and does not wait for a reader
	got := make(chan string, 1)
	go func() {
		b, _ := os.ReadFile(path) // what is missing shows below
		got <- string(b)
	}()
	must(t, Write(path, []byte("through the pipe")))
	select {
	case s := <-got:
		if s != "through the pipe" {
			t.Errorf("the reader of the FIFO got %q", s)
		}
	case <-time.After(10 * time.Second):
		t.Fatal("the reader of the FIFO got nothing")
	}
	if info, err := os.Lstat(path); err != nil || info.Mode()&fs.ModeNamedPipe == 0 {
		t.Errorf("the FIFO is now %v (%v)", info.Mode(), err)
	}
	lists(t, dir, "fifo")
}

// With -o /dev/stdout > file, output continues at the descriptor's offset and the file is not replaced.
func TestWriteToAnOwnDescriptor(t *testing.T) {
	path := filepath.Join(t.TempDir(), "redirected")
	f, err := os.Create(path)
	must(t, err)
	defer f.Close()
	own := fmt.Sprintf("/dev/fd/%d", f.Fd())
	link := filepath.Join(t.TempDir(), "stdout")
	must(t, os.Symlink(own, link))
	_, err = f.WriteString("before ")
	must(t, err)
	must(t, Check(own))
	must(t, Write(own, []byte("document ")))
	must(t, Write(link, []byte("twice ")))
	_, err = f.WriteString("after")
	must(t, err)
	holds(t, path, "before document twice after")
	r, w, err := os.Pipe()
	must(t, err)
	defer r.Close()
	must(t, Write(fmt.Sprintf("/proc/self/fd/%d", w.Fd()), []byte("pipe")))
	must(t, w.Close())
	if b, err := io.ReadAll(r); err != nil || string(b) != "pipe" {
		t.Errorf("through a pipe of our own came %q, %v", b, err)
	}
}

// TestRemove takes what Write would replace, and nothing else.
func TestRemove(t *testing.T) {
	dir := t.TempDir()
	file, link, pipe, directory := filepath.Join(dir, "res.json"), filepath.Join(dir, "latest"), filepath.Join(dir, "pipe"), filepath.Join(dir, "runs")
	must(t, os.Symlink("res.json", link))
	must(t, unix.Mkfifo(pipe, 0o600))
	must(t, os.Mkdir(directory, 0o755))
	for _, path := range []string{file, link} {
		must(t, Write(file, []byte("old")))
		must(t, Remove(path))
		lists(t, dir, "latest", "pipe", "runs")
	}
	for _, path := range []string{file, link, pipe, directory, "/dev/stdout", "/dev/null", filepath.Join(dir, "no", "res.json"), filepath.Join(pipe, "x")} {
		must(t, Remove(path))
	}
	lists(t, dir, "latest", "pipe", "runs")
}

// TestManyWriters: no two share a temporary file.
func TestManyWriters(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "cc.json")
	text := strings.Repeat("x", 1<<16)
	var writers sync.WaitGroup
	for range 40 {
		writers.Go(func() {
			for range 5 {
				if err := Write(path, []byte(text)); err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
	holds(t, path, text)
	lists(t, dir, "cc.json")
}

func TestErrorsNameTheUsersPath(t *testing.T) {
	path := filepath.Join(t.TempDir(), "missing", "res.json")
	for what, err := range map[string]error{"write": Write(path, nil), "check": Check(path)} {
		if err == nil || !errors.Is(err, fs.ErrNotExist) || !strings.HasPrefix(err.Error(), "write "+path+": ") {
			t.Errorf("%s: %v", what, err)
		}
	}
	long := filepath.Join(t.TempDir(), strings.Repeat("n", 250))
	must(t, Write(long, []byte("x")))
	holds(t, long, "x")
}

func TestUnfinished(t *testing.T) {
	dir := t.TempDir()
	const left = ".run.json.00112233aabbccdd.tmp"
	for _, name := range []string{left, ".run.json.tmp", "run.json.00112233aabbccdd.tmp", ".run.json.my-own-notes!!!.tmp", ".other.00112233aabbccdd.tmp"} {
		must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o644))
	}
	must(t, os.Mkdir(filepath.Join(dir, ".run.json.00112233aabbccde.tmp"), 0o755))
	got, err := Unfinished(dir, "run.json")
	if err != nil || len(got) != 1 || filepath.Base(got[0]) != left {
		t.Errorf("unfinished: %v, %v", got, err)
	}
}
