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

// resultDir is where a command stores its result. Only the same command line gets the same directory, and only as
// long as its input files do not change:
//
//	gate --lock basic                       runs/gate/basic
//	gate --lock basic --quick               runs/gate/basic/6c1f03aa
//	gate --lock basic --quick --shard 1/4   runs/gate/basic/6c1f03aa/shard-1-of-4
//	gate --lock orders.yaml                 runs/gate/orders
//	the same, after an edit of that file    runs/gate/orders/91d2e07b
//
// The zero value stores nothing.
type resultDir struct {
	archive.ResultDir
	// shared is the same for all shards. The files that their results name go there, so that merging them gives the
	// result of a command without shards.
	shared string
	// command is the command line without its flags for output.
	command string
	// inputs is [archive.Result.Inputs].
	inputs string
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
		line: commandLine(cmd), dir: filepath.Join(kind, archive.DirName(infile.BaseName(subject))),
		plain: fmt.Sprintf(format, filepath.Base(subject)),
	}
	if shard := cmd.Flag("shard"); shard != nil {
		name.shard = shard.Value.String()
	}
	return name
}

// in returns the directory under out for a command that reads the given files.
func (n resultName) in(out string, deps *dependencies, read inputs) resultDir {
	if out == "" {
		return resultDir{}
	}
	d := resultDir{command: reports.Program() + " " + n.line, inputs: read.hash()}
	identity := n.line
	if deps.own != nil { // each such program has locks of its own
		identity = d.command
	}
	namedAfter := func(text string) string {
		return filepath.Join(out, n.dir, fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(text))))
	}
	d.shared = filepath.Join(out, n.dir)
	if identity != n.plain {
		d.shared = namedAfter(identity)
	}
	if own := namedAfter(identity + "\n" + d.inputs); isDirectory(own) || archive.HasOtherInputs(d.shared, d.inputs) {
		d.shared = own
	}
	path := d.shared
	if n.shard != "" {
		path = filepath.Join(d.shared, archive.ShardPrefix+unsafeInPath.ReplaceAllString(n.shard, "-of-"))
		verb, rest, _ := strings.Cut(n.line, " ") // the rest may end with the user's command
		d.command = strings.TrimSpace(fmt.Sprintf("%s %s --shard %s %s", reports.Program(), verb, n.shard, rest))
	}
	d.ResultDir = archive.OpenResultDir(path)
	return d
}
