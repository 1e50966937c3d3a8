// Package incidents reads the corpus's pairs of applications, each a program with a bug and its
// fixed twin, and their known answers. The README in [Dir] describes the pairs.
package incidents

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path"
	"path/filepath"

	"github.com/holdfast-io/holdfast/internal/app/options"
)

// Dir has a directory for each pair. It is relative to the module's root.
const Dir = "internal/app/testdata/incidents"

// Pair is the case.json of a pair, with its answer.
type Pair struct {
	Name string `json:"-"`
	// Lines are the calls that show the bug. A report must have one of them.
	Lines []string
	// Flags are for holdfast test, and Broken and Fixed are the commands of the two programs.
	Flags, Broken, Fixed []string
	// Server is the real server that the programs need: "", "postgres", "mysql" or "http".
	Server string
	// Source is where the bug was reported, and Missed is why holdfast does not find it, if it does not.
	Source, Missed string
	Answer         Answer `json:"-"`
	// dir is set for a program that is not in the directory of a pair.
	dir string
}

// Load returns all pairs. root is the module's directory.
func Load(root string) ([]Pair, error) {
	answers, err := readAnswers(root)
	if err != nil {
		return nil, err
	}
	files, err := filepath.Glob(filepath.Join(root, Dir, "*", "case.json"))
	if err != nil {
		return nil, err
	}
	var pairs []Pair
	for _, file := range files {
		p := Pair{Name: filepath.Base(filepath.Dir(file))}
		if err := readJSON(file, &p); err != nil {
			return nil, err
		}
		if len(p.Lines) == 0 {
			return nil, fmt.Errorf(`%s: "lines" must list the lines that the report may blame`, file)
		}
		p.Answer = answers[p.Name]
		delete(answers, p.Name)
		pairs = append(pairs, p)
	}
	var errs []error
	for name := range answers {
		errs = append(errs, fmt.Errorf("%s: there is no pair %q: rename or delete its answer", answerFile, name))
	}
	return pairs, errors.Join(errs...)
}

func readJSON(file string, value any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, value); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

// Dir returns the directory in which the programs run, relative to the module's root.
func (p Pair) Dir() string { return cmp.Or(p.dir, path.Join(Dir, p.Name)) }

// In returns the pair with its programs in another directory, which is relative to the module's.
func (p Pair) In(dir string) Pair {
	p.dir = dir
	return p
}

// Options returns the options for one of the pair's commands. It knows only the flags that pairs
// use, so that a test does not have to link the command line.
func (p Pair) Options(command []string) (options.Options, error) {
	o := options.Default()
	o.Name, o.Command = p.Name, command
	flags := flag.NewFlagSet(p.Name, flag.ContinueOnError)
	flags.StringVar(&o.Setup, "setup", "", "")
	flags.StringVar(&o.Check, "check", "", "")
	flags.StringVar(&o.Once, "once", "", "")
	flags.DurationVar(&o.For, "for", 0, "")
	flags.IntVar(&o.Workers, "workers", o.Workers, "")
	flags.Func("fail-on", "", func(severity string) error {
		o.Fenced = severity == "limit"
		return nil
	})
	lists := map[string]*[]string{"request": &o.Requests, "lock-key": &o.LockKeys, "data-key": &o.DataKeys}
	for name, list := range lists {
		flags.Func(name, "", func(value string) error {
			*list = append(*list, value)
			return nil
		})
	}
	if err := flags.Parse(p.Flags); err != nil {
		return o, err
	}
	return o, o.Resolve(options.CommandLine)
}
