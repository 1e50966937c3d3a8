//go:build integration

package generator

import (
	"go/build"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/tests/internal/generator/model"
	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

func parse(t *testing.T, text string) program.Spec {
	t.Helper()
	s, err := program.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func draw(seed uint64, n int) []program.Spec { return first(Programs(seed), n) }

func first(programs iter.Seq[program.Spec], n int) (specs []program.Spec) {
	for s := range programs {
		if specs = append(specs, s); len(specs) == n {
			break
		}
	}
	return specs
}

// A mistake in shared code could change a verdict and its known answer alike.
func TestTheAnswersShareNoCodeWithHoldfast(t *testing.T) {
	const own = "github.com/holdfast-io/holdfast/tests/internal/generator/"
	for _, dir := range []string{".", "model", "program"} {
		pkg, err := build.ImportDir(dir, 0)
		if err != nil || len(pkg.Imports) == 0 {
			t.Fatalf("%s: no imports were read: %v", dir, err)
		}
		for _, path := range pkg.Imports {
			isStandard := !strings.Contains(path, ".")
			if !isStandard && path != own+"model" && path != own+"program" {
				t.Errorf("package %s imports %s", pkg.Name, path)
			}
		}
	}
}

func TestTheSeedDecidesThePrograms(t *testing.T) {
	if some := draw(1, 50); !slices.Equal(some, draw(1, 50)) || slices.Equal(some, draw(2, 50)) {
		t.Error("equal seeds must give equal programs, and other seeds other programs")
	}
}

func TestEveryValueIsDrawnAndCanBeReplayed(t *testing.T) {
	specs := draw(1, 1000)
	for _, s := range specs {
		if parse(t, s.String()) != s || !slices.Contains(specs, s.Base()) {
			t.Errorf("%s is parsed as another program, or its base was not drawn", s)
		}
	}
	// A program without an invariant is never drawn. It is what a program with --serial is compared with.
	specs = slices.Concat(specs, first(LoggingPrograms(1), 200), first(ComposedPrograms(1, false), 500))
	specs = append(specs, draw(2, 30_000)...) // few programs can have an advisory lock
	specs = append(specs, parse(t, "invariant=none"))
	for _, d := range program.Dimensions {
		for _, value := range d.Values {
			if !slices.ContainsFunc(specs, func(s program.Spec) bool { return slices.Contains(d.Of(s), value) }) {
				t.Errorf("no program has %s=%s", d.Name, value)
			}
		}
	}
}

func TestReservedLocksAreDrawnOnlyOnRequest(t *testing.T) {
	const n = 900
	for useReserved, want := range map[bool]int{false: 0, true: n / 3} {
		reserved, open := 0, 0
		for _, s := range first(ComposedPrograms(1, useReserved), n) {
			if parse(t, s.String()) != s {
				t.Errorf("%s is parsed as another program", s)
			}
			if _, isComposed := s.Parts(); s.IsReserved() {
				reserved++
			} else if isComposed {
				open++
			}
		}
		if reserved > want || reserved < want*99/100 || open < n/20 {
			t.Errorf("got %d reserved and %d open locks, want %d reserved", reserved, open, want)
		}
	}
}

// printer is a host on which every request succeeds.
type printer struct{ program.Host }

func (printer) Send(program.Request) (string, error) { return "OK", nil }
func (printer) Sleep(time.Duration)                  {}
func (printer) Now() time.Time                       { return time.Unix(0, 0) }

func TestEachLogPrintsItsOwnLines(t *testing.T) {
	for log, want := range map[string]string{
		"none": "", "queries": "query:", "requests": "Started Completed", "banner": "orders worker ready",
		"all": "orders worker ready Started query: Completed",
	} {
		var firstWords []string
		p := program.Process{Spec: parse(t, "log="+log), Random: func() uint64 { return 1 }}
		p.Print = func(line string) { firstWords = append(firstWords, strings.Fields(line)[0]) }
		if err := p.Run(printer{}); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(slices.Compact(firstWords), " "); got != want {
			t.Errorf("log=%s: the lines begin with %q, want %q", log, got, want)
		}
	}
}

func TestInvalidSpecsAreRejected(t *testing.T) {
	for _, text := range []string{
		"", "color=red", "lock=door", "lock=set+list", "noise=cache+drums", "length=long", "bug=loss-ignored",
		"lock=zset+score+until-iso+delete+lua", "lock=value+ttl+left-ms+free+command", "zone=east",
		"lock=value+value+until-s+delete+lua,lease=1s",
	} {
		if s, err := program.Parse(text); err == nil {
			t.Errorf("%q is parsed as %s", text, s)
		}
	}
}

func failure(causes ...string) Verdict { return Verdict{Causes: causes} }

func TestGrades(t *testing.T) {
	for _, c := range []struct {
		bug     string
		verdict Verdict
		want    Grade
	}{
		{"none", Verdict{}, Right},
		{"none", failure("race"), Accused},
		{"none", Verdict{Unknown: "no-contention"}, Unknown},
		{"racy-acquire", Verdict{}, FalsePass},
		{"racy-acquire", Verdict{Unknown: "no-contention"}, Unknown},
		{"racy-acquire", failure("foreign-release", "lock-overwritten"), Right},
		{"racy-acquire", failure("foreign-release", "race"), Vague},
		{"racy-acquire", failure("lock-overwritten", "stale-read"), WrongCause},
	} {
		if got := GradeOf(parse(t, "bug="+c.bug), c.verdict); got != c.want {
			t.Errorf("%s with the verdict %q is %s, want %s", c.bug, c.verdict, got, c.want)
		}
	}
}

func TestVariantsAreComparedWithTheirBase(t *testing.T) {
	verdicts := map[string]Verdict{
		"setnx": failure("different-locks"), "lua": failure("different-locks", "race"),
		"hash": failure("no-common-lock"), "set": {},
	}
	g := NewGrader(func(s program.Spec) Verdict { return verdicts[s.Lock] })
	var all Results
	for lock, want := range map[string]Grade{"setnx": Right, "lua": Right, "hash": OtherCause, "set": FalsePass} {
		r := g.Grade(parse(t, "bug=own-key,lock="+lock))
		if r.Grade != want || r.Disagrees != (want != Right) {
			t.Errorf("%s, disagrees: %v; want %s", r, r.Disagrees, want)
		}
		all = append(all, r)
	}
	table := strings.Join(strings.Fields(all.Table()), " ")
	for _, row := range []string{"lock=set 0 0 1 1 (100.0%) 0 0 0 1", "total 0 0 4 1 (25.0%) 0 0 0 2"} {
		if !strings.Contains(table, row) {
			t.Errorf("the row %q is missing:\n%s", row, all.Table())
		}
	}
}

func TestAProgramCountsOnlyIfTheModelAgrees(t *testing.T) {
	g := NewGrader(nil) // neither program may be searched
	buggy, correct := parse(t, "bug=own-key"), program.Default()
	g.harms[buggy], g.harms[correct] = model.Harmless, model.Damage
	if g.Grade(buggy).Grade != Unconfirmed || g.Grade(correct).Grade != Mislabelled {
		t.Errorf("got %s and %s", g.Grade(buggy), g.Grade(correct))
	}
}

func TestShrinkKeepsOnlyWhatMatters(t *testing.T) {
	g := NewGrader(func(s program.Spec) Verdict {
		if s.Lock == "set" && strings.Contains(s.Noise, "cache") {
			return Verdict{}
		}
		return failure("different-locks")
	})
	missed := g.Grade(parse(t, "bug=own-key,lease=1m,lock=set,noise=metrics+cache,wait=poll,work=stock"))
	if got, want := g.Shrink(missed).Spec.String(), "bug=own-key,lock=set,noise=cache"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
