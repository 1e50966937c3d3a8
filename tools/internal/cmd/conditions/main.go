// Conditions lists the operands of && and || that decide nothing in any test: an operand of && that is never false,
// and an operand of || that is never true. Statement coverage does not show that such an operand could be deleted.
//
// Usage:
//
//	conditions [-C DIRECTORY] [-max N] -in 'DIRECTORY...' -- ARGUMENTS OF GO TEST
//
// The exit code is 1 if there are more than N such operands, and 2 if they could not be counted, as when a test fails.
//
// "make conditions" runs it on the packages that judge an application, and fails above MAX_IDLE_CONDITIONS of the
// Makefile. Give a new operand a text case whose answer would change without it, or delete the operand. The packages
// are compiled with an overlay, in which loops over maps run in the order of their keys, so that the list is the same
// every time. This runs the tests of only one package, which is faster and lists more:
//
//	make conditions JUDGING=./internal/app/search JUDGING_TESTS=
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/tools/internal/rewrite"
)

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

func run(args []string, stdout, stderr io.Writer) (exitCode int) {
	flags := flag.NewFlagSet("conditions", flag.ContinueOnError)
	flags.SetOutput(stderr)
	root := flags.String("C", ".", "the directory of the module")
	dirs := flags.String("in", ".", "the directories of the packages whose operands count, separated by spaces")
	limit := flags.Int("max", 0, "the number of operands that may decide nothing")
	if flags.Parse(args) != nil {
		return 2
	}
	idle, total, err := measure(*root, strings.Fields(*dirs), flags.Args())
	if err != nil {
		fmt.Fprintln(stderr, "conditions:", err)
		return 2
	}
	for _, o := range idle {
		fmt.Fprintln(stdout, o)
	}
	fmt.Fprintf(stdout, "conditions: %d of %d operands decide nothing; the maximum is %d\n", len(idle), total, *limit)
	if len(idle) > *limit {
		fmt.Fprintln(stderr, "conditions: give each new operand a test whose answer depends on it, or delete it")
		return 1
	}
	return 0
}

// measure runs the tests, and returns the operands that have decided nothing, and the number of all operands.
func measure(root string, dirs, testArgs []string) (idle []operand, total int, err error) {
	if root, err = filepath.Abs(root); err != nil {
		return nil, 0, err
	}
	work, err := os.MkdirTemp("", "holdfast-conditions-")
	if err != nil {
		return nil, 0, err
	}
	defer os.RemoveAll(work)
	files := rewrite.Overlay{}
	var all []operand
	for i, dir := range dirs {
		operands, err := instrument(files, root, dir, fmt.Sprintf("decided-%d-", i))
		if err != nil {
			return nil, 0, err
		}
		all = append(all, operands...)
	}
	index, err := files.Write(work)
	if err != nil {
		return nil, 0, err
	}
	// A cached result would leave no markers.
	test := exec.Command("go", slices.Concat([]string{"test", "-overlay", index, "-vet=off", "-count=1"}, testArgs)...)
	test.Dir = root
	test.Env = append(test.Environ(), markersVariable+"="+work)
	if output, err := test.CombinedOutput(); err != nil {
		return nil, 0, fmt.Errorf("go test: %w\n%s", err, output)
	}
	for _, o := range all {
		if _, err := os.Stat(filepath.Join(work, o.marker)); errors.Is(err, os.ErrNotExist) {
			idle = append(idle, o)
		} else if err != nil {
			return nil, 0, err
		}
	}
	return idle, len(all), nil
}
