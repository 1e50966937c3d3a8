package cli

import (
	"cmp"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

const ownModule = "github.com/holdfast-io/holdfast"

func newVersion(io streams) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version, commit, Go version and platform",
		Long: "Prints the holdfast version and commit, and the Go version and platform of the build.\nA program with your own locks " +
			"prints the version of holdfast that it was built with.",
		Example: "  holdfast version",
		Args:    noArgs,
		RunE: func(*cobra.Command, []string) error {
			info, _ := debug.ReadBuildInfo()
			v, commit := builtFrom(info)
			_, err := fmt.Fprintf(io.out, "holdfast  %s\ncommit    %s\ngo        %s\nsystem    %s/%s\n", v, commit, runtime.Version(), runtime.GOOS, runtime.GOARCH)
			return err
		},
	}
}

// version returns the version of holdfast in this program.
func version() string {
	info, _ := debug.ReadBuildInfo()
	v, _ := builtFrom(info)
	return v
}

// packageVersion returns the version of the packages that carry a program of version v. It
// agrees with scripts/package-version.sh.
func packageVersion(v string) string {
	v, released := strings.CutPrefix(v, "v")
	if !released {
		return "0.0.0"
	}
	v, _, _ = strings.Cut(v, "+")
	return v
}

// pseudoVersion captures the commit of a pseudo-version: v0.0.0-20261222162613-9e7dfab249dd.
var pseudoVersion = regexp.MustCompile(`\d{14}-([0-9a-f]{12})(\+.*)?$`)

// builtFrom returns holdfast's version and commit from the build information, in which holdfast is
// the main module or a dependency. Only a build in a Git checkout records the full commit hash.
func builtFrom(info *debug.BuildInfo) (version, commit string) {
	const unknown = "unknown"
	if info == nil {
		return unknown, unknown
	}
	m := info.Main
	if i := slices.IndexFunc(info.Deps, func(d *debug.Module) bool { return d.Path == ownModule }); i >= 0 {
		m = *info.Deps[i]
		if r := m.Replace; r != nil {
			m.Version = cmp.Or(r.Version, "from "+r.Path)
		}
	} else {
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" {
				commit = s.Value
			}
		}
	}
	if found := pseudoVersion.FindStringSubmatch(m.Version); found != nil {
		commit = cmp.Or(commit, found[1])
	}
	if commit == "" && len(m.Version) > 1 && m.Version[0] == 'v' {
		commit = "that of the tag " + m.Version
	}
	return cmp.Or(m.Version, unknown), cmp.Or(commit, unknown)
}
