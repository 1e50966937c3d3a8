package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// optional matches the programs that a machine with only Go lacks and that a test might
// run. Hiding them makes an undeclared need fail everywhere, not just on such a machine.
var optional = regexp.MustCompile(`^(cc|gcc|clang|python|pip|pytest|node|np[mx]|javac?|mvn|ruby|php|cargo|rustc|` +
	`(redis|valkey)-.*|etcd.*|initdb|postgres|docker|chromium.*|google-chrome.*|headless-shell|xmllint|shellcheck|pyflakes)[-.0-9]*$`)

// goOnlyEnv returns the environment of a machine with only Go, and builds it in dir.
func goOnlyEnv(ctx context.Context, dir string) ([]string, error) {
	goCache, err := goOutput(ctx, "env", "GOCACHE")
	if err != nil {
		return nil, err
	}
	bin := filepath.Join(dir, "bin")
	if err := os.Mkdir(bin, 0o755); err != nil {
		return nil, err
	}
	for _, from := range filepath.SplitList(os.Getenv("PATH")) {
		if !filepath.IsAbs(from) {
			continue
		}
		entries, _ := os.ReadDir(from) // a shell ignores unreadable directories too
		for _, e := range entries {
			if optional.MatchString(e.Name()) {
				continue
			}
			// The first of a name wins, as on the PATH.
			if err := os.Symlink(filepath.Join(from, e.Name()), filepath.Join(bin, e.Name())); err != nil && !errors.Is(err, fs.ErrExist) {
				return nil, err
			}
		}
	}
	return []string{
		needs.GoOnlyEnv + "=1", "PATH=" + bin, "CGO_ENABLED=0", "CC=",
		// The user's cache may hold servers and the compiled virtual-time library.
		"XDG_CACHE_HOME=" + filepath.Join(dir, "cache"), "GOCACHE=" + strings.TrimSpace(string(goCache)),
	}, nil
}
