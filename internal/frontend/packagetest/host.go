package packagetest

import (
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"
)

const installGuide = "https://github.com/holdfast-io/holdfast/blob/main/docs/install.md#macos-and-windows"

// programInContainer is where the package's Linux program is mounted, so that any image with
// glibc and the runtime will do.
const programInContainer = "/usr/local/bin/holdfast"

// host is where a test runs: on this machine, or in a container if engine is set.
type host struct {
	windows bool
	// program is the holdfast program to run, which in a container is the one for Linux.
	program       string
	engine, image string
}

// chooseHost uses a container on systems without virtual time, and if the user names an engine.
func (r Runner) chooseHost(ctx context.Context) (host, error) {
	h := host{windows: r.OS == "windows", program: r.Program}
	engines := []string{"docker", "podman"}
	if chosen := os.Getenv(engineVariable); chosen != "" {
		engines = []string{chosen}
	} else if r.OS == "linux" {
		return h, nil
	}
	var reasons []string
	for _, engine := range engines {
		err := askEngine(ctx, engine, "info")
		if err == nil {
			h.engine = engine
			return h, h.prepareImage(ctx, r.Version, r.Progress)
		}
		reasons = append(reasons, fmt.Sprintf("\n  %s: %v", engine, err))
	}
	return h, fmt.Errorf("it needs Linux or a container engine, and no engine is running:%s\n"+
		"Start Docker Desktop, Colima or Podman, or run the tests on Linux (on Windows, in WSL 2).\n%s", strings.Join(reasons, ""), installGuide)
}

// askEngine runs a short command of the engine. An error ends with its last line of output.
func askEngine(ctx context.Context, engine string, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, engine, args...).CombinedOutput()
	if text := strings.TrimSpace(string(out)); err != nil && text != "" {
		return fmt.Errorf("%w: %s", err, text[strings.LastIndexByte(text, '\n')+1:])
	}
	return err
}

var notInTag = regexp.MustCompile(`[^\w.-]+`)

// prepareImage builds holdfast's image unless the engine has it or the user names another. It is
// never pulled, because its name in a registry may belong to anyone. A package's directory of
// programs is the image's build context:
//
//	Dockerfile  darwin_arm64/holdfast  linux_arm64/holdfast
func (h *host) prepareImage(ctx context.Context, version string, progress io.Writer) error {
	programs := filepath.Dir(filepath.Dir(h.program))
	h.program = filepath.Join(programs, "linux_"+runtime.GOARCH, "holdfast")
	if _, err := os.Stat(h.program); err != nil {
		return fmt.Errorf("the container needs the Linux program that the packages carry: %w\n%s", err, installGuide)
	}
	if h.image = os.Getenv(imageVariable); h.image != "" {
		return nil
	}
	h.image = "holdfast:" + strings.Trim(notInTag.ReplaceAllString(strings.TrimPrefix(version, "v"), "-"), "-")
	if askEngine(ctx, h.engine, "image", "inspect", h.image) == nil {
		return nil
	}
	fmt.Fprintf(progress, "holdfast: building the image %s, which takes a few minutes, once\n", h.image)
	build := exec.CommandContext(ctx, h.engine, "build", "--build-arg", "TARGETARCH="+runtime.GOARCH, "--tag", h.image, programs)
	build.Stdout, build.Stderr = progress, progress
	if err := build.Run(); err != nil {
		return fmt.Errorf("%s could not build the image %s (%w); set %s to an image with glibc 2.34 or later and your runtime", h.engine, h.image, err, imageVariable)
	}
	return nil
}

// translate returns where an absolute path of this machine is on the host: C:\src is /c/src.
func (h host) translate(path string) string {
	if !h.windows {
		return path
	}
	path = strings.ReplaceAll(path, `\`, "/")
	if drive, rest, ok := strings.Cut(path, ":"); ok && len(drive) == 1 {
		return "/" + strings.ToLower(drive) + rest
	}
	return path
}

// containerCommand returns the engine's command line up to, but without, the image.
func (t *test) containerCommand() []string {
	h := t.host
	args := []string{h.engine, "run", "--rm", "--init", "--workdir", h.translate(t.Directory), "--entrypoint", programInContainer,
		"--env", "XDG_CACHE_HOME=/tmp/cache", "--mount", mount(h.program, programInContainer, "readonly")}
	if os.Getenv(imageVariable) == "" {
		args = append(args, "--pull=never")
	}
	if uid := os.Getuid(); uid > 0 && !strings.Contains(h.engine, "podman") { // Podman already maps root to the user
		args = append(args, "--user", fmt.Sprintf("%d:%d", uid, os.Getgid()))
	}
	if real, _ := t.Options["real"].([]any); len(real) > 0 {
		args = append(args, "--network", "host")
	}
	var mounted []string
	add := func(path string, options ...string) {
		covered := slices.ContainsFunc(mounted, func(dir string) bool { _, ok := within(dir, path); return ok })
		if _, err := os.Stat(path); err == nil && !covered {
			mounted = append(mounted, path)
			args = append(args, "--mount", mount(path, h.translate(path), options...))
		}
	}
	add(t.Directory)
	add(t.out)
	add(t.testdata())
	if t.Baseline != "" {
		add(filepath.Dir(t.absolute(t.Baseline)))
	}
	if t.Lock != nil && t.Lock.File != "" {
		add(filepath.Dir(t.absolute(t.Lock.File)), "readonly")
	}
	for _, path := range t.Path {
		add(path, "readonly")
	}
	return args
}

// mount returns the value of --mount, which is a line of CSV.
func mount(source, target string, options ...string) string {
	var line strings.Builder
	_ = csv.NewWriter(&line).WriteAll([][]string{append([]string{"type=bind", "source=" + source, "target=" + target}, options...)}) // a Builder never fails
	return strings.TrimSuffix(line.String(), "\n")
}
