package virtual

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// preloadFiles has the paths of the files that a program loads at startup.
type preloadFiles struct {
	library    string // for LD_PRELOAD
	script     string // for node's --require
	rubyScript string // for ruby's -r
}

// loaders are the dynamic loaders of glibc and musl. Each changes with its C library.
var loaders = map[string][]string{
	"amd64": {"/lib64/ld-linux-x86-64.so.2", "/lib/ld-musl-x86_64.so.1"},
	"arm64": {"/lib/ld-linux-aarch64.so.1", "/lib/ld-musl-aarch64.so.1"},
}

// library builds the preload library on first use.
var library = sync.OnceValues(findLibrary)

// Available returns an error unless programs can run in virtual time on this machine.
func Available() error {
	_, err := library()
	return err
}

func findLibrary() (preloadFiles, error) { return findBuild(programBuild) }

// findBuild installs a library in the first usable cache directory, and returns its paths.
func findBuild(b build) (preloadFiles, error) {
	if loaders[runtime.GOARCH] == nil {
		return preloadFiles{}, errPlatform()
	}
	key, err := cacheKey(loaders[runtime.GOARCH]...)
	if err != nil {
		return preloadFiles{}, err
	}
	var failures []string
	for _, root := range []func() (string, error){cacheDir, privateTempDir} {
		dir, err := root()
		if err == nil {
			dir, err = filepath.Abs(filepath.Join(dir, b.cache, runtime.GOARCH+"-"+key))
		}
		if err == nil {
			err = b.install(dir)
		}
		var path string
		if err == nil {
			path, err = loadable(filepath.Join(dir, libraryFile))
		}
		if err == nil || errors.Is(err, ErrUnable) {
			return preloadFiles{path, filepath.Join(dir, scriptFile), filepath.Join(dir, rubyScriptFile)}, err
		}
		failures = append(failures, err.Error())
	}
	return preloadFiles{}, unable("no directory can hold the preload library (%s): set XDG_CACHE_HOME to a writable directory", strings.Join(failures, "; "))
}

func cacheDir() (string, error) {
	dir, err := os.UserCacheDir()
	return filepath.Join(dir, "holdfast"), err
}

// privateTempDir returns this user's directory under the temporary directory. Code is loaded
// from it, so nobody else may have created it or be able to write to it.
func privateTempDir() (string, error) {
	dir := filepath.Join(os.TempDir(), fmt.Sprintf("holdfast-cache-%d", os.Geteuid()))
	if err := os.Mkdir(dir, 0o700); err != nil && !os.IsExist(err) {
		return "", err
	}
	info, err := os.Lstat(dir)
	if err != nil {
		return "", err
	}
	if !info.IsDir() || info.Mode().Perm()&0o022 != 0 || int(info.Sys().(*syscall.Stat_t).Uid) != os.Geteuid() {
		return "", fmt.Errorf("%s is not a directory that only this user can write to", dir)
	}
	return dir, nil
}

// loadable returns a path from which the dynamic loader can load the library at path. The loader
// splits LD_PRELOAD at spaces and colons, expands $LIB, and cannot map files on a noexec mount;
// in those cases programs get a copy in memory, which lasts as long as this process.
func loadable(path string) (string, error) {
	obstacle := mapExecutable(path)
	if obstacle == nil && strings.ContainsAny(path, " :$") {
		obstacle = errors.New(`LD_PRELOAD cannot contain " ", ":" or "$"`)
	}
	if obstacle == nil {
		return path, nil
	}
	inMemory, err := copyToMemory(path)
	if err != nil {
		return "", fmt.Errorf("cannot load %s: %w, and a copy in memory failed: %w", path, obstacle, err)
	}
	return inMemory, nil
}

// mapExecutable checks that a file can be mapped as executable, as the dynamic loader will map it.
func mapExecutable(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	page, err := unix.Mmap(int(f.Fd()), 0, 1, unix.PROT_READ|unix.PROT_EXEC, unix.MAP_PRIVATE)
	if err != nil {
		return fmt.Errorf("it is not executable, as on a noexec mount (%w)", err)
	}
	return unix.Munmap(page)
}

// copyToMemory returns a path through this process's descriptor table. Unlike an inherited
// descriptor, it still works after a wrapper script has closed its own.
func copyToMemory(path string) (string, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	pid, err := os.Readlink("/proc/self")
	if err != nil {
		return "", err
	}
	fd, err := unix.MemfdCreate(libraryFile, unix.MFD_CLOEXEC)
	if err != nil {
		return "", err
	}
	inMemory := fmt.Sprintf("/proc/%s/fd/%d", pid, fd)
	if err = os.WriteFile(inMemory, content, 0); err == nil {
		err = mapExecutable(inMemory)
	}
	if err != nil {
		return "", errors.Join(err, unix.Close(fd))
	}
	return inMemory, nil
}
