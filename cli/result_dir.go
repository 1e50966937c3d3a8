package cli

import (
	"fmt"
	"hash/crc32"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/core/files/secret"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/reports"
)

// resultDir is where a command stores its result. Only the same command line gets the same directory:
//
//	gate --lock basic                       runs/gate/basic
//	gate --lock basic --quick               runs/gate/basic/6c1f03aa
//	gate --lock basic --quick --shard 1/4   runs/gate/basic/6c1f03aa/shard-1-of-4
//
// The zero value stores nothing.
type resultDir struct {
	path string
	// shared is the same for all shards. The files that their results name go there, so that merging them gives the
	// result of a command without shards.
	shared string
	// command is the command line without its flags for output.
	command string
	// hasRuns is set if the command stores its runs in shared, where no other command reaches them.
	hasRuns bool
}

// outputFlags do not change what a command finds.
var outputFlags = []string{
	"out", "output", "format", "quiet", "verbose", "report", "html", "png", "availability",
	"junit", "code-quality", "summary", "annotations", "run-id",
}

// commandLine returns the verb, the arguments and the sorted flags of a command, without --shard and [outputFlags].
func commandLine(cmd *cobra.Command) string {
	words := []string{cmd.Name()}
	for _, arg := range cmd.Flags().Args() {
		words = append(words, runs.Quote(arg))
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		value := f.Value.String()
		if list, ok := f.Value.(pflag.SliceValue); ok {
			value = strings.Join(list.GetSlice(), ",")
		}
		switch {
		case f.Name == "shard" || slices.Contains(outputFlags, f.Name):
		case f.NoOptDefVal == "":
			words = append(words, "--"+f.Name, runs.Quote(secret.In(value)))
		case value == f.NoOptDefVal:
			words = append(words, "--"+f.Name)
		default:
			words = append(words, "--"+f.Name+"="+value)
		}
	})
	return strings.Join(words, " ")
}

// resultName describes the directory of a command's result.
type resultName struct {
	// line is the command line, and shard the value of --shard.
	line, shard string
	// dir is relative to --out, and is for the command line plain. Any other gets a subdirectory.
	dir, plain string
}

// resultNameOf returns the name for a command about a subject: the lock or the scenario that the command line names.
// format is the plain command line, with %s in place of the subject.
func resultNameOf(cmd *cobra.Command, kind, subject, format string) resultName {
	name := resultName{
		line: commandLine(cmd), dir: filepath.Join(kind, unsafeInName(infile.BaseName(subject))),
		plain: fmt.Sprintf(format, filepath.Base(subject)),
	}
	if shard := cmd.Flag("shard"); shard != nil {
		name.shard = shard.Value.String()
	}
	return name
}

// unsafeInName replaces a name that is no child of its directory.
func unsafeInName(name string) string {
	if !filepath.IsLocal(name) || name == "." {
		return "_"
	}
	return name
}

// in returns the directory under out.
func (n resultName) in(out string, deps *dependencies) resultDir {
	if out == "" {
		return resultDir{}
	}
	d := resultDir{shared: filepath.Join(out, n.dir), command: reports.Program() + " " + n.line}
	identity := n.line
	if deps.own != nil { // each such program has locks of its own
		identity = d.command
	}
	if identity != n.plain {
		d.shared = filepath.Join(d.shared, fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(identity))))
	}
	d.path = d.shared
	if n.shard != "" {
		d.path = filepath.Join(d.shared, "shard-"+unsafeInPath.ReplaceAllString(n.shard, "-of-"))
		verb, rest, _ := strings.Cut(n.line, " ") // the rest may end with the user's command
		d.command = strings.TrimSpace(fmt.Sprintf("%s %s --shard %s %s", reports.Program(), verb, n.shard, rest))
	}
	return d
}

// clear removes the earlier result of the same command.
func (d resultDir) clear() error {
	if d.path == "" {
		return nil
	}
	return archive.RemoveResult(d.path)
}
