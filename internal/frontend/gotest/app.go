package gotest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/files/secret"
	"github.com/holdfast-io/holdfast/internal/pipeline/engine"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/reports"
)

// App configures [Check].
type App struct {
	Setup, Worker, Invariant app.Func
	Real                     []string
	Workers                  int
	For                      time.Duration
	Fenced                   bool
	Baseline                 string
}

// oneApp serializes parallel tests, since a run owns the process's random source.
var oneApp sync.Mutex

// stallLimit is the real time after which a run is abandoned.
const stallLimit = 30 * time.Second

// Check searches for a schedule that breaks an application's invariant. It runs in this process,
// so that the functions can share variables with the test.
func Check(t *testing.T, a App) {
	t.Helper()
	a.Workers = cmp.Or(a.Workers, app.DefaultWorkers)
	if a.Worker == nil || a.Invariant == nil {
		must(t, errors.New("App.Worker and App.Invariant must be set"))
	} else if a.Workers < 1 || a.Workers > app.MaxWorkers || a.For < 0 {
		must(t, fmt.Errorf("App.Workers must be from 1 to %d, and App.For must not be negative", app.MaxWorkers))
	}
	if os.Getenv(workerVariable) != "" { // the process serves another call of this test
		return
	}
	seeds, err := Config{Seeds: 1}.seeds()
	must(t, err)
	servers, err := newAppServers(t.Context(), a.Real)
	must(t, err)
	defer func() { must(t, servers.close()) }()
	subject := app.App{Worker: a.Worker, Check: a.Invariant, Redact: secret.NewRedactor(a.Real, os.Environ()).Redact}
	if a.Setup != nil {
		subject.Setup = a.Setup
	}
	search := app.Search{
		Name: t.Name(), Workers: a.Workers, Seed: seeds[0], For: a.For, Fenced: a.Fenced,
		Engine: engine.Engine{Subject: app.Subject{
			Build: func(ctx context.Context, _ json.RawMessage) (*app.App, error) {
				run := subject
				run.Servers = servers.connect(ctx)
				return &run, nil
			},
			StallLimit: stallLimit,
		}},
		Replay: func(*app.Plan) string { return replayCommand(t.Name(), seeds[0]) },
	}
	s := &session{Config: Config{Baseline: a.Baseline}, t: t}
	must(t, s.startReport(judge.ModeAuto))
	baseline := s.report.Baseline
	if baseline != nil {
		search.Accepted = func(f judge.Finding) bool { return enabled(acceptVariable) || judge.Has(baseline.Findings, f) }
	}
	oneApp.Lock()
	play.Silence()
	findings, cases := search.Run(t.Context())
	oneApp.Unlock()
	for _, f := range findings {
		must(t, saveTimeline(t, f))
	}
	s.report = search.Report(cases)
	s.report.Baseline = baseline
	s.report.Evaluate()
	if enabled(acceptVariable) {
		must(t, s.accept())
	}
	var text strings.Builder
	must(t, (*reports.Gate)(&s.report).Text(&text, reports.TextOptions{Width: textWidth}))
	s.print(strings.TrimSpace(text.String()))
}

// saveTimeline writes a finding's HTML page if go test keeps artifacts.
func saveTimeline(t *testing.T, f *app.Finding) error {
	if f.Timeline == nil || flagValue("test.artifacts") != "true" {
		return nil
	}
	f.Run.Report = filepath.Join(t.ArtifactDir(), f.Violation().Kind+".html")
	file, err := os.Create(f.Run.Report)
	if err != nil {
		return err
	}
	return errors.Join(f.WriteHTML(file), file.Close())
}
