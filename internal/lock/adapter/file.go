// Package adapter runs locks written in any language. A separate program, the adapter, reads
// calls from its standard input and writes answers to its standard output. A small YAML file,
// the lock file, says how to start it and what the lock guarantees; see docs/lock-reference.md.
//
// In the simulator the adapter runs in virtual time, provided by package virtual. Package
// protocol defines the calls and answers.
package adapter

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/core/files/secret"
	"github.com/holdfast-io/holdfast/core/files/yamlfile"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/world/virtual"
)

// File is a parsed lock file. Omitted keys have the zero value.
type File struct {
	// About describes the lock in one sentence.
	About string `yaml:"about"`
	// Command starts the adapter, in Directory.
	Command command `yaml:"command"`
	// Directory is the adapter's working directory, relative to that of the file.
	Directory string `yaml:"directory"`
	// Env holds environment variables that are added to those of holdfast.
	Env variables `yaml:"env"`
	// Abilities lists what its leases can do, as in [impl.Spec].
	Abilities []string `yaml:"abilities"`
	// Store is etcd, zookeeper or postgres for a lock that is not kept in Redis.
	Store string `yaml:"store"`
	// Topology is sentinel or cluster for a lock whose client runs in that mode.
	Topology string `yaml:"topology"`
	// Quorum is set if the lock uses several independent nodes.
	Quorum bool `yaml:"quorum"`
	// Reentrant and Fair are set if the lock guarantees these properties.
	Reentrant bool `yaml:"reentrant"`
	Fair      bool `yaml:"fair"`
	// Threads is set if several threads or tasks may share one lock object.
	Threads bool `yaml:"threads"`
	// Cancel is set if a call may be canceled or interrupted.
	Cancel bool `yaml:"cancel"`
	// Readers is set for a read/write lock.
	Readers bool `yaml:"readers"`
	// Permits, if positive, makes the lock a semaphore with that many permits.
	Permits int `yaml:"permits"`
	// SilentRelease is set if the library's release does not report whether it succeeded.
	SilentRelease bool `yaml:"silent_release"`
	// Drift is the fraction of the TTL that the lock subtracts to allow for clock drift.
	Drift float64 `yaml:"drift"`
	// MinHold is how long the lock stays taken after it is acquired, even if it is released sooner.
	MinHold time.Duration `yaml:"min_hold"`
	// FixedTTL is the TTL of a lock that ignores the one in the open call.
	FixedTTL time.Duration `yaml:"fixed_ttl"`
	// Keys are the keys that decide who holds the lock, with $NAME for its name.
	Keys []string `yaml:"keys"`

	// WarmUp makes the adapter use another lock, on other nodes, before it is copied for runs.
	WarmUp bool `yaml:"warm_up"`

	// Server, if not empty, is the path of the server program for [File.Deploy].
	Server string `yaml:"-"`

	// Said, if not nil, receives each protocol line without secrets, prefixed with "> " if it
	// goes to the adapter and "< " if it comes from it. After 100 lines of output in one call,
	// it receives "< ..." for each.
	Said func(client, line string) `yaml:"-"`

	name, path, dir string
	// isLauncher is [virtual.Program.IsLauncher]; see [File.Original].
	isLauncher bool
	// inContainers is true if all its adapters get the same process ID; see [File.tokenIsProcessID].
	inContainers bool
	// secrets redacts everything that the adapter writes, where it enters this package.
	secrets secret.Redactor
	// prepared are the adapter processes from which the next run's locks are copied.
	prepared []*virtual.Original
}

// IsFile reports whether name is the path of a lock file rather than the name of a lock.
func IsFile(name string) bool {
	return infile.IsYAML(name)
}

// maxScript is the size of the largest script whose line endings are checked.
const maxScript = 1 << 20

// maxPermits limits the number of clients, each a process, that it takes to fill a semaphore.
const maxPermits = 8

var abilities = []string{
	impl.AbilityFence, impl.AbilityExtend, impl.AbilityUntil, impl.AbilityLost, impl.AbilityRenews,
}

// Load reads a lock file. The lock's name is the file's base name without its extension.
func Load(path string) (*File, error) {
	text, err := infile.ReadFile(os.OpenFile, path, yamlfile.MaxSize)
	if err != nil {
		return nil, fmt.Errorf("read the lock file: %w", err)
	}
	f := &File{}
	err = f.decode(text)
	f.secrets = secret.NewRedactor(f.Command, append(os.Environ(), f.environment()...))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, f.secrets.Error(err))
	}
	f.name = infile.BaseName(path)
	if f.path, err = filepath.Abs(path); err != nil {
		return nil, err
	}
	if f.dir = f.Directory; !filepath.IsAbs(f.dir) {
		f.dir = filepath.Join(filepath.Dir(f.path), f.Directory)
	}
	if err := f.check(); err != nil {
		return nil, fmt.Errorf("%s: %w", path, f.secrets.Error(err))
	}
	return f, nil
}

func (f *File) check() error {
	if len(f.Command) == 0 {
		return errors.New("command is missing: give the command that starts the adapter, such as python3 adapter.py")
	}
	for _, a := range f.Abilities {
		if !slices.Contains(abilities, a) {
			return fmt.Errorf("abilities: unknown ability %q; use %s", a, strings.Join(abilities, ", "))
		}
	}
	info, err := os.Stat(f.dir)
	switch {
	case err != nil || !info.IsDir():
		return fmt.Errorf("directory: %s is not a directory", f.dir)
	case f.Env["PATH"] != "" && !strings.Contains(f.Command[0], "/"):
		return fmt.Errorf("env: this PATH is not used to find the command; give its path, such as venv/bin/%s", f.Command[0])
	case f.Permits < 0 || f.Permits > maxPermits:
		return fmt.Errorf("permits: %d is out of range; use a number from 1 to %d, because a run needs more clients than permits", f.Permits, maxPermits)
	case f.Permits > 0 && f.Readers:
		return errors.New("permits and readers: a lock is a semaphore or a read/write lock, not both")
	case !(f.Drift >= 0 && f.Drift < 1):
		return fmt.Errorf("drift: %v is out of range; use a fraction of the TTL, such as 0.01", f.Drift)
	case f.MinHold > impl.MostTTL:
		return fmt.Errorf("min_hold: %v is out of range; it cannot exceed the TTL, which is at most %v", f.MinHold, impl.MostTTL)
	case f.Store != "" && !cluster.Topology(f.Store).Store():
		return fmt.Errorf("store: unknown store %q; use %s, %s or %s, or leave it out for Redis", f.Store, cluster.Etcd, cluster.ZooKeeper, cluster.Postgres)
	case slices.Contains(f.Keys, ""):
		return errors.New("keys: a key is empty; write each like lock:$NAME")
	}
	if err := impl.CheckFixedTTL(f.FixedTTL); err != nil {
		return fmt.Errorf("fixed_ttl: %w", err)
	}
	if err := f.applyTopology(); err != nil {
		return err
	}
	return f.checkScript()
}

// checkScript rejects a script with CRLF line endings, for which the kernel's or the shell's own error
// would be misleading.
func (f *File) checkScript() error {
	script := f.Command[0]
	shell := len(f.Command) > 1 && slices.Contains([]string{"sh", "bash", "dash"}, filepath.Base(script))
	if shell {
		script = f.Command[1]
	}
	path := script
	if !filepath.IsAbs(path) {
		path = filepath.Join(f.dir, path)
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxScript {
		return nil // starting it will report the problem
	}
	text, _ := os.ReadFile(path) // likewise
	if first, _, _ := strings.Cut(string(text), "\n"); strings.HasSuffix(first, "\r") && (shell || strings.HasPrefix(first, "#!")) {
		return fmt.Errorf("command: %s has CRLF line endings, which break scripts on this system; save it with LF", script)
	}
	return nil
}

// environment returns Env as sorted NAME=value entries.
func (f *File) environment() []string {
	var env []string
	for name, value := range f.Env {
		env = append(env, name+"="+value)
	}
	slices.Sort(env)
	return env
}

// Spec returns the description that a run needs to build and check the lock.
func (f *File) Spec() impl.Spec {
	s := impl.Spec{
		Name: f.name, File: f.path, About: f.About, New: f.build, Abilities: f.Abilities, Quorum: f.Quorum, Fair: f.Fair, OneCall: !f.Threads,
		Prepare: f.prepare, Permits: f.Permits, SilentRelease: f.SilentRelease, Drift: f.Drift, WallClock: true,
		MinHold: f.MinHold, FixedTTL: f.FixedTTL, DeclaredKeys: f.Keys, Store: f.Store,
	}
	switch {
	case f.Readers:
		s.Kind = impl.KindRW
	case f.Permits > 0:
		s.Kind = impl.KindSemaphore
	}
	if slices.Contains(f.Abilities, impl.AbilityExtend) { // the protocol's extend always has a duration
		s.Abilities = append(slices.Clone(f.Abilities), impl.AbilityExtendFor)
	}
	s.Topology, s.ClientMode = f.Topology, f.Topology
	if f.Reentrant {
		s.Promises.Reentrant = "yes"
	}
	if slices.Contains(f.Abilities, impl.AbilityRenews) {
		s.Promises.RenewsItself = "yes"
	}
	return s
}
