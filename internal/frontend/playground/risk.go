package playground

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/internal/lock/risk/model"
	"github.com/holdfast-io/holdfast/internal/lock/risk/pauses"
	"github.com/holdfast-io/holdfast/reports"
)

// slider is a numeric control of the risk page. It has discrete steps, because its range may run from
// seconds to hours.
type slider struct {
	Name, Says, Unit string
	Usual            float64
	Steps            []float64
}

// sliders are the controls, grouped by legend.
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

// harms is the number of sentences about harms with which the headline of a report begins.
const harms = 2

// question holds the values of the controls.
type question struct {
	Lock    string             `json:"lock"`
	Numbers map[string]float64 `json:"numbers"`
}

// estimate is an intermediate or final result for the page.
type estimate struct {
	// Headline has a sentence for each harm. It stays on the screen, so what qualifies it is in Details.
	Headline []string `json:"headline,omitempty"`
	Details  []string `json:"details,omitempty"`
	// Causes and Changes are tables, each starting with its header.
	Causes  [][]string     `json:"causes,omitempty"`
	Changes [][]string     `json:"changes,omitempty"`
	Curve   *reports.Curve `json:"curve,omitempty"`
	Remarks []string       `json:"remarks,omitempty"`
	Command string         `json:"command,omitempty"`
	Runs    int            `json:"runs"`
	// Settled is set once the headline will not change, and Final once nothing will.
	Settled bool   `json:"settled"`
	Final   bool   `json:"final"`
	Error   string `json:"error,omitempty"`
}

// Risk estimates how often a lock would fail. It calls emit with a JSON estimate each time the
// estimate improves. The last one is final, unless ctx is done first. If between is not nil, it is
// called after each run.
func Risk(ctx context.Context, request []byte, emit func([]byte), between func()) {
	send := func(e estimate) {
		out, err := json.Marshal(e)
		if err != nil {
			panic(err) // plain fields
		}
		if ctx.Err() == nil {
			emit(out)
		}
	}
	if err := study(ctx, request, send, between); err != nil {
		send(estimate{Error: err.Error(), Final: true})
	}
}

func study(ctx context.Context, request []byte, send func(estimate), between func()) error {
	var c question
	if err := infile.JSON(request, &c, true); err != nil {
		return fmt.Errorf("read the choices: %w", err)
	}
	if err := c.check(); err != nil {
		return err
	}
	q, runs := c.modelQuestion(), 0
	s := model.Study{Lock: ownLock, Seed: 1, Holds: int(c.Numbers["holds"]), Done: func() {
		runs++
		if between != nil {
			between()
		}
	}}
	shown := func(r *model.Report, settled bool) estimate {
		e := estimate{Headline: []string{"So far, " + r.SoFar() + "."}, Curve: new(r.Curve()), Command: command(q, s.Holds), Runs: runs, Settled: settled}
		e.Causes, e.Changes = r.Tables()
		if settled {
			lines := r.Headline()
			e.Headline, e.Details = lines[:harms], lines[harms:]
		}
		return e
	}
	s.Narrowed = func(asked bool, now func() *model.Report) {
		if r := now(); r != nil {
			send(shown(r, !asked))
		}
	}
	r, err := s.Report(ctx, q)
	if err != nil {
		return err
	}
	e := shown(r, true)
	e.Remarks, e.Final = r.Remarks(), true
	send(e)
	return nil
}

// check rejects values that the controls cannot produce.
func (c question) check() error {
	if err := checkLock(c.Lock); err != nil {
		return err
	}
	for _, group := range sliders {
		for _, s := range group.Of {
			if x, ok := c.Numbers[s.Name]; !ok || !slices.Contains(s.Steps, x) {
				return fmt.Errorf("%s: must be one of %v", s.Name, s.Steps)
			}
		}
	}
	return nil
}

// modelQuestion converts the controls to a [model.Question]. It synthesizes a log whose pauses are
// spaced geometrically between one second and the longest.
func (c question) modelQuestion() model.Question {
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

// command returns shell commands that write the log and compute the same estimate.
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
