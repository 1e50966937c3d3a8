package virtual

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	proc "github.com/holdfast-io/holdfast/internal/system/child"
)

//go:embed library
var sources embed.FS

//go:embed library/flags
var flags string

// The files in the library's directory. Node and Ruby need a script as well, because they do not get
// all their randomness from the C library.
const (
	libraryFile    = "turns.so"
	scriptFile     = "node.js"
	rubyScriptFile = "ruby.rb"
)

// installedFiles are those, and what node's script loads.
var installedFiles = []string{"esbuild.js", scriptFile, rubyScriptFile, libraryFile}

//go:embed library/server/sources
var serverSources string

//go:embed library/postgres/sources
var postgresSources string

//go:embed library/mysql/sources
var mysqlSources string

// build is one of the libraries that are built from the sources.
type build struct {
	cache    string // its directory in the cache
	released string // the file that release builds embed
	sources  string // arguments for the compiler; empty means all C files at the top
}

var (
	programBuild  = build{cache: "virtual", released: "released.so"}
	serverBuild   = build{cache: "virtual-server", released: "released-server.so", sources: serverSources}
	postgresBuild = build{cache: "virtual-postgres", released: "released-postgres.so", sources: postgresSources}
	mysqlBuild    = build{cache: "virtual-mysql", released: "released-mysql.so", sources: mysqlSources}
)

// cacheKey identifies a build of the library: its sources, and the contents of the files that
// identify the C library it is built against. Files that do not exist count as empty.
func cacheKey(libc ...string) (string, error) {
	sum := sha256.New()
	add := func(name string, content []byte) { fmt.Fprintf(sum, "%s %d\n%s", name, len(content), content) }
	for _, path := range libc {
		content, _ := os.ReadFile(path)
		add(path, content)
	}
	err := fs.WalkDir(sources, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := sources.ReadFile(path)
		add(path, content)
		return err
	})
	return fmt.Sprintf("%x", sum.Sum(nil)[:8]), err
}

// complete reports whether dir has all the files that programs load.
func complete(dir string) bool {
	return !slices.ContainsFunc(installedFiles, func(name string) bool {
		info, err := os.Stat(filepath.Join(dir, name))
		return err != nil || info.Size() == 0
	})
}

// install builds the library into dir unless it is there already. Processes may race.
func (b build) install(dir string) error {
	if complete(dir) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return err
	}
	work, err := proc.TempDir(filepath.Dir(dir))
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	if err := b.compile(work); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	// File by file, so that a directory which a cache cleaner has half emptied is repaired.
	for _, name := range installedFiles {
		if complete(dir) { // replacing a library that is in use would gain nothing
			break
		}
		if err := os.Rename(filepath.Join(work, name), filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// compile writes the sources into dir and builds the library there. Without a working compiler
// it falls back to the one that release builds embed (scripts/release.sh).
func (b build) compile(dir string) error {
	files, err := fs.Sub(sources, "library")
	if err != nil {
		return err
	}
	if err := os.CopyFS(dir, files); err != nil {
		return err
	}
	if err := b.runCompiler(dir, files); err != nil && os.Rename(filepath.Join(dir, b.released), filepath.Join(dir, libraryFile)) != nil {
		return err
	}
	return nil
}

func (b build) runCompiler(dir string, files fs.FS) error {
	cc, err := compiler()
	if err != nil {
		return err
	}
	names, err := fs.Glob(files, "*.c")
	if err != nil {
		return err
	}
	if b.sources != "" {
		names = strings.Fields(b.sources)
	}
	cmd := exec.Command(cc, slices.Concat([]string{"-o", libraryFile}, names, strings.Fields(flags))...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "TMPDIR="+dir) // its own files are removed with ours
	if out, err := cmd.CombinedOutput(); err != nil {
		return unable("%s failed to compile the preload library (%v): %s", cc, err, strings.TrimSpace(string(out)))
	}
	return nil
}

func compiler() (string, error) {
	for _, name := range []string{os.Getenv("CC"), "cc", "gcc", "clang"} {
		if name == "" {
			continue
		}
		if path, err := exec.LookPath(name); err == nil {
			return filepath.Abs(path)
		}
	}
	return "", unable("a C compiler is needed once to build the preload library, and none was found: install gcc or clang")
}
