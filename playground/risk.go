package playground

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/internal/files/infile"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/risk/model"
	"github.com/holdfast-io/holdfast/risk/pauses"
)

// slider is one number of the page that asks how often. It moves in steps, since a second
// matters at one end and an hour at the other.
type slider struct {
	Name, Says, Unit string
	Usual            float64
	Steps            []float64
}

// sliders under their legends.
var sliders = []struct {
	Legend string
	Of     []slider
}{
	{"The lock", []slider{
		{"ttl", "Lease (TTL)", "s", 10, []float64{2, 3, 5, 10, 15, 20, 30, 60, 120, 300}},
		{"every", "Acquired every", "s", 60, []float64{1, 2, 5, 10, 30, 60, 300, 900, 3600, 86400}},
		{"hold", "Held for", "s", 2, []float64{0.05, 0.1, 0.2, 0.5, 1, 2, 3, 5, 10, 20, 30}},
		{"clients", "Shared by", "clients", 5, []float64{2, 3, 5, 10, 20, 50, 100}},
	}},
	{"Faults", []slider{
		{"days", "A client's logs cover", "days", 30, []float64{1, 7, 30, 90, 365, 3650}},
		{"pauses", "Pauses over 1 s in those logs:", "", 10, []float64{0, 1, 2, 5, 10, 20, 50, 100}},
		{"longest", "The longest pause took", "s", 45, []float64{2, 3, 5, 10, 15, 20, 30, 45, 60, 120}},
		{"restarts", "A node loses its keys", "times a year", 4, []float64{0, 0.5, 1, 2, 4, 12, 52, 365}},
	}},
	{"Sample size", []slider{
		{"holds", "For each cause,", "holds", 20, []float64{10, 20, 40, 80, 160, 320}},
	}},
}

// question is what the controls say.
type question struct {
	Lock    string             `json:"lock"`
	Numbers map[string]float64 `json:"numbers"`
}

// estimate is what the page shows of it, so far or in the end.
type estimate struct {
	Headline []string `json:"headline,omitempty"`
	// Causes and Changes are tables, each with its head.
	Causes  [][]string     `json:"causes,omitempty"`
	Changes [][]string     `json:"changes,omitempty"`
	Curve   *reports.Curve `json:"curve,omitempty"`
	Remarks []string       `json:"remarks,omitempty"`
	Command string         `json:"command,omitempty"`
	Runs    int            `json:"runs"`
	// Settled says that the headline stays as it is, and Final that everything does.
	Settled bool   `json:"settled"`
	Final   bool   `json:"final"`
	Error   string `json:"error,omitempty"`
}

// Risk answers how often a lock would fail. It tells an estimate each time that it has
// narrowed, as JSON like the request; the last is final, unless the context ends first.
// Between is called after each run, and may be nil.
func Risk(ctx context.Context, request []byte, tell func([]byte), between func()) {
	say := func(e estimate) {
		out, err := json.Marshal(e)
		if err != nil {
			panic(err) // plain fields
		}
		if ctx.Err() == nil {
			tell(out)
		}
	}
	if err := study(ctx, request, say, between); err != nil {
		say(estimate{Error: err.Error(), Final: true})
	}
}

func study(ctx context.Context, request []byte, say func(estimate), between func()) error {
	var c question
	if err := infile.JSON(request, &c, true); err != nil {
		return fmt.Errorf("read the choices: %w", err)
	}
	if err := c.check(); err != nil {
		return err
	}
	q, runs := c.asked(), 0
	s := model.Study{Lock: ownLock, Seed: 1, Holds: int(c.Numbers["holds"]), Done: func() {
		if runs++; between != nil {
			between()
		}
	}}
	shown := func(r *model.Report, settled bool) estimate {
		e := estimate{Headline: []string{"So far, " + r.SoFar() + "."}, Curve: new(r.Curve()), Command: command(q, s.Holds), Runs: runs, Settled: settled}
		if e.Causes, e.Changes = r.Tables(); settled {
			e.Headline = r.Headline()
		}
		return e
	}
	s.Narrowed = func(asked bool, now func() *model.Report) {
		if r := now(); r != nil {
			say(shown(r, !asked))
		}
	}
	r, err := s.Report(ctx, q)
	if err != nil {
		return err
	}
	e := shown(r, true)
	e.Remarks, e.Final = r.Remarks(), true
	say(e)
	return nil
}

// check refuses what no control can say.
func (c question) check() error {
	if err := checkLock(c.Lock); err != nil {
		return err
	}
	for _, group := range sliders {
		for _, s := range group.Of {
			if x, said := c.Numbers[s.Name]; !said || !slices.Contains(s.Steps, x) {
				return fmt.Errorf("%s: must be one of %v", s.Name, s.Steps)
			}
		}
	}
	return nil
}

// asked makes up a log for the sliders: its pauses get shorter by equal factors from the
// longest down to a second.
func (c question) asked() model.Question {
	n := c.Numbers
	q := model.Question{
		Lock: c.Lock, TTL: seconds(n["ttl"]), Causes: model.Assumed(),
		Use: model.Use{Every: seconds(n["every"]), Hold: seconds(n["hold"]), Clients: int(n["clients"])},
	}
	q.Restarts.Yearly, q.Restarts.Source = n["restarts"], ""
	q.Pauses.Observed = time.Duration(n["days"]) * 24 * time.Hour
	for i := range int(n["pauses"]) {
		q.Pauses.Lengths = append(q.Pauses.Lengths, seconds(math.Pow(n["longest"], float64(i+1)/n["pauses"])).Round(10*time.Millisecond))
	}
	return q
}

// command writes the log and asks the same in a shell.
func command(q model.Question, holds int) string {
	var b strings.Builder
	fmt.Fprintf(&b, `printf '%%s\n' '%s%gh'`, pauses.Said, q.Pauses.Observed.Hours())
	for _, pause := range q.Pauses.Lengths {
		fmt.Fprintf(&b, " %v", pause)
	}
	fmt.Fprintf(&b, " > playground.csv\nholdfast risk --lock %s --ttl %v --every %gs --hold %v --clients %d --restarts %g --holds %d --pauses playground.csv",
		q.Lock, q.TTL, q.Use.Every.Seconds(), q.Use.Hold, q.Use.Clients, q.Restarts.Yearly, holds)
	return b.String()
}

func ownLock(name string) (impl.Spec, error) {
	for _, s := range own.All() {
		if s.Name == name {
			return s, nil
		}
	}
	return impl.Spec{}, fmt.Errorf("there is no lock %q", name)
}
