package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// The race detector needs cgo, which the Makefile turns off.
const raceEnv = "CGO_ENABLED=1"

type runner struct {
	out    io.Writer
	record string
	ci     bool

	mu      sync.Mutex // guards out and results
	results results
}

func (r *runner) run(ctx context.Context, args []string) error {
	if len(args) == 0 || args[0] != "test" && args[0] != "integration" {
		return errors.New("usage: testrun [-record FILE] test|integration [PACKAGE...]")
	}
	patterns := args[1:]
	if len(patterns) == 0 {
		patterns = []string{"./..."}
	}
	r.results = results{Tests: map[string]map[string]*result{}}
	run, final := r.goOnly, args[0] == "integration"
	if final {
		run = r.integration
	}
	if err := errors.Join(run(ctx, patterns), ctx.Err()); err != nil {
		return err
	}
	if !r.results.summarize(r.out, final, r.ci) {
		return errFailed
	}
	return nil
}

// goOnly is the first pass.
func (r *runner) goOnly(ctx context.Context, patterns []string) error {
	dir, err := os.MkdirTemp("", "holdfast-test-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	env, err := goOnlyEnv(ctx, dir)
	if err != nil {
		return err
	}
	r.goTest(ctx, lane{env: env}, append([]string{"-short"}, patterns...))
	if r.record == "" {
		return nil
	}
	data, err := json.Marshal(r.results)
	if err != nil {
		return err
	}
	return os.WriteFile(r.record, data, 0o600)
}

// A lane is a group of packages, and how to run their tests.
type lane struct {
	prefix, env, flags []string
	packages           []pkg
	width              int // how many packages run at a time in the third pass
}

// integration runs the second and third pass in two lanes. Tests on real servers mostly
// wait; the others compute, at a low priority. Tests that declare [needs.Alone] come last.
func (r *runner) integration(ctx context.Context, patterns []string) error {
	if r.record != "" {
		data, err := os.ReadFile(r.record)
		if err == nil {
			err = json.Unmarshal(data, &r.results)
		}
		if err != nil {
			return fmt.Errorf("read the results of make test: %w", err)
		}
	}
	packages, err := list(ctx, patterns)
	if err != nil {
		return err
	}
	// Compile first, so that the compiler does not compete with tests in real time.
	// An error here is reported by go test below.
	if paths := raced(packages); len(paths) > 0 {
		build := exec.CommandContext(ctx, "go", append([]string{"list", "-race", "-export", "-test", "-deps"}, paths...)...)
		build.Env = append(os.Environ(), raceEnv)
		_ = build.Run()
	}

	busy := []string{needs.BusyEnv + "=1"}
	servers := lane{env: busy, flags: []string{"-parallel=4"}, width: 1}
	compute := lane{env: busy, prefix: []string{"nice", "-n", "10"}, width: runtime.GOMAXPROCS(0)}
	for _, p := range packages {
		if p.startsServers() {
			servers.packages = append(servers.packages, p)
		} else {
			compute.packages = append(compute.packages, p)
		}
	}
	var lanes sync.WaitGroup
	for _, l := range []lane{servers, compute} {
		lanes.Go(func() { r.runLane(ctx, l) })
	}
	lanes.Wait()

	alone := lane{env: []string{needs.BusyEnv + "=0"}, flags: servers.flags}
	for _, p := range packages {
		if r.results.waitsForIdleMachine(p.ImportPath) {
			r.complete(ctx, alone, p)
		}
	}
	return nil
}

func (r *runner) runLane(ctx context.Context, l lane) {
	if paths := raced(l.packages); len(paths) > 0 {
		withRace := l
		withRace.env = append([]string{raceEnv}, l.env...)
		r.goTest(ctx, withRace, append([]string{"-race", "-short"}, paths...))
	}
	slots := make(chan struct{}, l.width)
	var running sync.WaitGroup
	for _, p := range l.packages {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			r.complete(ctx, l, p)
		})
	}
	running.Wait()
}

// complete runs the tests of p that no earlier pass ran in full.
func (r *runner) complete(ctx context.Context, l lane, p pkg) {
	r.mu.Lock()
	done, pending := r.results.progress(p.ImportPath)
	r.mu.Unlock()
	// -skip and not -run, since the race pass has not seen tests behind "//go:build !race".
	if pending || len(done) == 0 || p.hidesTestsFromRace {
		r.goTest(ctx, l, []string{"-skip=^(" + strings.Join(done, "|") + ")$", p.ImportPath})
	}
}

// raced returns the import paths of the packages that run under the race detector.
func raced(packages []pkg) (paths []string) {
	for _, p := range packages {
		if p.race {
			paths = append(paths, p.ImportPath)
		}
	}
	return paths
}

// goTest runs go test and merges its results. A failure stops nothing else.
func (r *runner) goTest(ctx context.Context, l lane, args []string) {
	argv := slices.Concat(l.prefix, []string{"go", "test", "-json", "-vet=off", "-count=1", "-timeout=25m"}, l.flags)
	if r.ci {
		argv = append(argv, "-artifacts")
	}
	cmd := exec.CommandContext(ctx, argv[0], append(argv[1:], args...)...)
	cmd.Env = append(os.Environ(), l.env...)
	// Pass an interrupt on, so that tests can stop their servers.
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 30 * time.Second
	p := newPass(r.print)
	if slices.Contains(args, "-race") {
		p.note = " (race)"
	}
	cmd.Stdout, cmd.Stderr = p, p
	err := cmd.Run()
	p.finish(err)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.results.merge(p.results)
}

func (r *runner) print(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprint(r.out, text)
}

// pkg is a package, as go list describes it.
type pkg struct {
	ImportPath, Dir                    string
	GoFiles, TestGoFiles, XTestGoFiles []string
	Imports, TestImports, XTestImports []string

	race, hidesTestsFromRace bool
}

func (p pkg) testFiles() []string { return slices.Concat(p.TestGoFiles, p.XTestGoFiles) }

// startsServers reports whether the tests of p use the packages that run real servers.
func (p pkg) startsServers() bool {
	return slices.ContainsFunc(slices.Concat([]string{p.ImportPath}, p.TestImports, p.XTestImports), func(path string) bool {
		return strings.HasSuffix(path, "/cluster/process") || strings.HasSuffix(path, "/programtest")
	})
}

func list(ctx context.Context, patterns []string) ([]pkg, error) {
	plain, err := goList(ctx, patterns)
	if err != nil {
		return nil, err
	}
	tagged, err := goList(ctx, append([]string{"-tags=race"}, patterns...))
	if err != nil {
		return nil, err
	}
	var tested []pkg
	for _, p := range plain {
		i := slices.IndexFunc(tagged, func(q pkg) bool { return q.ImportPath == p.ImportPath })
		p.hidesTestsFromRace = i < 0 || !slices.Equal(p.testFiles(), tagged[i].testFiles())
		p.race = p.hidesTestsFromRace || p.needsRaceDetector(plain)
		if p.hidesTestsFromRace || len(p.testFiles()) > 0 {
			tested = append(tested, p)
		}
	}
	return tested, nil
}

func goList(ctx context.Context, args []string) ([]pkg, error) {
	out, err := goOutput(ctx, append([]string{"list", "-json=ImportPath,Dir,GoFiles,TestGoFiles,XTestGoFiles,Imports,TestImports,XTestImports"}, args...)...)
	if err != nil {
		return nil, err
	}
	var packages []pkg
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var p pkg
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		packages = append(packages, p)
	}
	return packages, nil
}

func goOutput(ctx context.Context, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w", args[0], err)
	}
	return out, nil
}
