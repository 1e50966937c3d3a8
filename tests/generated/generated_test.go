//go:build linux && (integration || long)

// Package generated compares the verdicts of holdfast with the known answers of generated programs.
// Package generator has the method, and docs/accuracy.md the results.
//
// This measures the rates, and the flags below select other programs:
//
//	go test -tags integration ./tests/generated -v -timeout 0 -run TestRates -seed 7 -programs 100
//
// It fails if a correct program is accused, if over 3% of the bugs pass a quick search or over 1% a full search, or if
// over 5% of the programs get no verdict. A wrong verdict that goes away with -name-lock is due to the recognition of
// locks. TestSerialRates fails if over 3% of the bugs that repeat an effect or lose an update pass, or if --serial
// hides a bug that is found without any invariant.
//
// TestShow prints the report of one program. With "-plan witness" it makes the run in which the model has found the
// harm. If holdfast reports the bug in that run, its search lacks a plan. If the schedule shows the harm and holdfast
// excuses it, a rule is wrong. The model has other latencies, so a witness with a narrow window may need its start
// times adjusted.
//
// CI runs a fixed seed and the programs of testdata/cases.txt. It shrinks a wrong verdict to one line, and prints the
// command that shows its report. After a fix, add that line to cases.txt. A wrong verdict that stays goes into
// testdata/misses.txt with its reason. Never change a program so that holdfast gets it right, and do not develop with a
// lock that tests/internal/generator/program/spec.go reserves.
package generated

import (
	"flag"
	"fmt"
	"iter"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/usage"
	"github.com/holdfast-io/holdfast/tests/internal/generator"
	"github.com/holdfast-io/holdfast/tests/internal/generator/model"
	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

var (
	seedFlag     = flag.Uint64("seed", 0, "TestRates: the seed (default: a new one, with the tag long)")
	programsFlag = flag.Int("programs", 500, "TestRates: the number of programs")
	matchFlag    = flag.String("match", "", "TestRates: a regular expression that selects among the seed's programs")
	specFlag     = flag.String("spec", "", "TestShow, TestRates: programs in place of a seed, separated by spaces")
	fullFlag     = flag.String("full", "missed", "who gets a full search: none, missed (a bug has passed) or all")
	shrinkFlag   = flag.Bool("shrink", false, "TestRates: shrink each program with a wrong verdict")
	nameLockFlag = flag.Bool("name-lock", false, "name each program's lock with --lock-key")
	composedFlag = flag.Bool("composed", true, "TestRates: draw locks from parts, and time zones")
	reservedFlag = flag.Bool("reserved", false, "allow reserved locks; TestRates gives them to a third of its programs")
	planFlag     = flag.String("plan", "", `TestShow: run only this plan; "witness" is the plan of the model`)
)

// The sample of TestFixedPrograms.
const fixedSeed, fixedPrograms = 1, 70

// The percentages of false passes above which TestRates fails.
const quickTolerance, fullTolerance = 3, 1

func showCommand(s program.Spec) string {
	return "go test -tags integration ./tests/generated -v -run TestShow -spec " + s.String()
}

func (t tester) parse(texts []string) (specs []program.Spec) {
	for _, text := range texts {
		s, err := program.Parse(text)
		must(t.T, err)
		specs = append(specs, s)
	}
	return specs
}

// lines returns the lines of a file, without comments and empty lines.
func (t tester) lines(path string) []string {
	text, err := os.ReadFile(path)
	must(t.T, err)
	return regexp.MustCompile(`(?m)^[^#\n].*`).FindAllString(string(text), -1)
}

func (t tester) grader(m mode) *generator.Grader {
	return generator.NewGrader(func(s program.Spec) generator.Verdict { return verdictOf(t.test(s, m)) })
}

// sample yields the results of the first n different programs that have a known answer.
func sample(grade func(program.Spec) generator.Result, specs iter.Seq[program.Spec], n int) iter.Seq[generator.Result] {
	return func(yield func(generator.Result) bool) {
		seen := map[program.Spec]bool{}
		for s := range specs {
			switch r := grade(s); {
			case r.Grade == generator.Unconfirmed:
				fmt.Println("left out, because the model finds no harm:", s)
			case !seen[s]:
				seen[s] = true
				if !yield(r) || len(seen) >= n {
					return
				}
			}
		}
	}
}

// TestFixedPrograms demands the right verdict of a quick search, except for the known misses.
func TestFixedPrograms(test *testing.T) {
	const casesFile, missesFile = "testdata/cases.txt", "testdata/misses.txt"
	t := newTester(test)
	quick, misses := t.grader(mode{quick: true}), t.lines(missesFile)
	seen := map[string]bool{}
	check := func(r generator.Result) {
		line := fmt.Sprint(r.Grade, " ", r.Spec)
		seen[line] = true
		if r.Grade != generator.Right && !slices.Contains(misses, line) {
			t.Errorf("%s\nThe smallest such program: %s", r, showCommand(quick.Shrink(r).Spec))
		}
	}
	for _, s := range t.parse(t.lines(casesFile)) {
		check(quick.Grade(s))
	}
	if len(seen) == 0 {
		t.Errorf("%s has no programs", casesFile)
	}
	for r := range sample(quick.Grade, generator.Programs(fixedSeed), fixedPrograms) {
		check(r)
	}
	for _, line := range misses {
		if !seen[line] {
			t.Errorf("this no longer happens, so delete it from %s: %s", missesFile, line)
		}
	}
}

// selection returns the programs that the flags ask for.
func (t tester) selection(draw func(seed uint64) iter.Seq[program.Spec]) iter.Seq[program.Spec] {
	if *specFlag != "" {
		return slices.Values(t.parse(strings.Fields(*specFlag)))
	}
	seed := *seedFlag
	if seed == 0 {
		needs.LongOnly(t, "it draws new programs; name a seed with -seed")
		seed = uint64(rand.Uint32()) + 1
	}
	fmt.Printf("go test -tags integration ./tests/generated -v -timeout 0 -run %s -seed %d\n", t.Name(), seed)
	pattern, err := regexp.Compile(*matchFlag)
	must(t.T, err)
	return func(yield func(program.Spec) bool) {
		const maxDraws = 1_000_000 // the pattern may match too few programs
		draws := 0
		for s := range draw(seed) {
			draws++
			if draws > maxDraws || (pattern.MatchString(s.String()) && !yield(s)) {
				return
			}
		}
	}
}

func ratedPrograms(seed uint64) iter.Seq[program.Spec] {
	if *composedFlag || *reservedFlag {
		return generator.ComposedPrograms(seed, *reservedFlag)
	}
	return generator.Programs(seed)
}

// TestRates prints each wrong verdict, and then the rates.
func TestRates(test *testing.T) {
	t := newTester(test)
	if !slices.Contains([]string{"none", "missed", "all"}, *fullFlag) {
		t.Fatal("-full must be none, missed or all")
	}
	began := usage.CPU()
	quick := t.grader(mode{quick: true})
	getsFull := func(s program.Spec) bool {
		return *fullFlag == "all" || (*fullFlag == "missed" && quick.Grade(s).Grade == generator.FalsePass)
	}
	full := quick.With(func(s program.Spec) generator.Verdict {
		if getsFull(s) {
			return verdictOf(t.test(s, mode{}))
		}
		return quick.Grade(s).Verdict
	})
	var afterQuick, afterFull generator.Results
	for r := range sample(quick.Grade, t.selection(ratedPrograms), *programsFlag) {
		printIfWrong("quick", quick, r)
		afterQuick = append(afterQuick, r)
		afterFull = append(afterFull, full.Grade(r.Spec))
		if getsFull(r.Spec) {
			printIfWrong("full", full, full.Grade(r.Spec))
		}
	}
	t.conclude("quick", afterQuick, quickTolerance)
	if *fullFlag != "none" {
		t.conclude("full", afterFull, fullTolerance)
	}
	fmt.Printf("%d programs took %.0f CPU seconds\n", len(afterQuick), (usage.CPU() - began).Seconds())
}

func printIfWrong(search string, g *generator.Grader, r generator.Result) {
	if r.Grade == generator.Right {
		return
	}
	fmt.Printf("%s: %s\n", search, r)
	if *shrinkFlag {
		fmt.Printf("%s:   shrinks to %s\n", search, g.Shrink(r).Spec)
	}
}

func (t tester) conclude(search string, all generator.Results, tolerance float64) {
	if len(all) == 0 {
		t.Fatal("no program with a known answer was selected")
	}
	fmt.Printf("\nAfter the %s search:\n%s", search, all.Table())
	for _, grade := range []generator.Grade{generator.Accused, generator.Mislabelled} {
		if n := all.Count(grade); n > 0 {
			t.Errorf("%s search: %d correct programs are %s", search, n, grade)
		}
	}
	if percent := all.FalsePassPercent(); percent > tolerance {
		t.Errorf("%s search: %.1f%% of the bugs pass, want at most %v%%", search, percent, tolerance)
	}
	const unknownTolerance = 5 // without it, a search that never had a verdict would do
	if n := all.Count(generator.Unknown); 100*n > unknownTolerance*len(all) {
		t.Errorf("%s search: %d programs get no verdict, want at most %d%%", search, n, unknownTolerance)
	}
}

// TestShow prints the model's answer and holdfast's report for the programs of -spec, and fails if they disagree.
func TestShow(test *testing.T) {
	if *specFlag == "" {
		needs.NotApplicable(test, "it needs -spec")
	}
	t := newTester(test)
	for _, s := range t.parse(strings.Fields(*specFlag)) {
		answer := model.Judge(s)
		fmt.Printf("%s\nmodel: %s\n", s, answer)
		m := mode{quick: *fullFlag != "all" && *planFlag == "", showLimits: *planFlag != "", plan: *planFlag}
		if m.plan == "witness" {
			m.plan = t.witness(s, answer)
		}
		report := t.test(s, m)
		t.print(report)
		if grade := generator.GradeOf(s, verdictOf(report)); grade != generator.Right {
			t.Errorf("%s %s", grade, s)
		}
	}
}

// witness returns the model's plan with the names that the workers have in the test.
func (t tester) witness(s program.Spec, answer model.Answer) string {
	if answer.Harm == model.Harmless {
		t.Fatalf("%s has no witness", s)
	}
	if s.Form != program.Poller {
		return answer.Witness.String()
	}
	parts := strings.Split(strings.Replace(answer.Witness.String(), "/w1/", "/app.1/", 1), "/")
	return strings.Join(slices.Insert(parts, 2, fmt.Sprintf("app=%d,idle=1", len(answer.Witness.Starts))), "/")
}
