package gotest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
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
	Handler                  func(context.Context, app.Env) (http.Handler, error)
	Requests                 []app.Func
	Real, LockKeys           []string
	Workers, Orders, Faults  int
	For, Grace               time.Duration
	Fenced, ShowLimits       bool
	Baseline                 string
}

func (a App) validate() error {
	switch {
	case (a.Worker == nil) == (a.Handler == nil):
		return errors.New("either App.Worker or App.Handler must be set")
	case a.Invariant == nil && a.Fenced:
		return errors.New("App.Fenced needs App.Invariant")
	case (a.Handler == nil) != (len(a.Requests) == 0):
		return errors.New("App.Handler and App.Requests must be set together")
	case len(a.Requests) >= app.MaxWorkers || slices.ContainsFunc(a.Requests, func(f app.Func) bool { return f == nil }):
		return fmt.Errorf("App.Requests must have at most %d functions, none of them nil", app.MaxWorkers-1)
	case a.Workers < 1 || a.Workers > app.MaxWorkers || a.For < 0:
		return fmt.Errorf("App.Workers must be from 1 to %d, and App.For must not be negative", app.MaxWorkers)
	case a.Faults < 0 || a.Faults > 2 || a.Grace < 0:
		return errors.New("App.Faults must be 1 or 2, and App.Grace must not be negative")
	}
	return nil
}

// subject returns the application without its network, which each run gets anew.
func (a App) subject(servers *appServers) app.App {
	if a.Handler != nil {
		a.Worker = app.Serve(a.Handler)
	}
	subject := app.App{Worker: servers.watch(a.Worker), Redact: secret.NewRedactor(a.Real, os.Environ()).Redact}
	if a.Invariant != nil {
		subject.Check = a.Invariant
	}
	if a.Setup != nil {
		subject.Setup = a.Setup
	}
	for _, request := range a.Requests {
		subject.Requests = append(subject.Requests, request)
	}
	return subject
}

// fieldNames translates advice for the command line.
var fieldNames = strings.NewReplacer(
	"--real", "App.Real", "--for", "App.For", "--request", "App.Requests", "--orders", "App.Orders", "--faults", "App.Faults",
	"--lock-key", "App.LockKeys", "REDIS_URL", "AppEnv.Redis",
)

// adviseFields rewrites the reasons why a search has no verdict.
func adviseFields(search *judge.Run) {
	if search == nil {
		return
	}
	search.Error = fieldNames.Replace(search.Error)
	for i := range search.Checks {
		search.Checks[i].Reason = fieldNames.Replace(search.Checks[i].Reason)
	}
	for i := range search.Mismatches {
		search.Mismatches[i] = fieldNames.Replace(search.Mismatches[i])
	}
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
	must(t, a.validate())
	if os.Getenv(workerVariable) != "" { // the process serves another call of this test
		return
	}
	seeds, err := Config{Seeds: 1}.seeds()
	must(t, err)
	servers, err := newAppServers(t.Context(), a.Real)
	must(t, err)
	defer func() { must(t, servers.close()) }()
	subject := a.subject(servers)
	search := app.Search{
		Name: t.Name(), Workers: a.Workers, Seed: seeds[0], For: a.For, Fenced: a.Fenced, Requests: len(a.Requests),
		Orders: a.Orders, Faults: a.Faults, Grace: a.Grace, LockKeys: a.LockKeys, Limits: a.ShowLimits,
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
	adviseFields(cases[0].Run)
	for i, omitted := range cases[0].Omitted {
		cases[0].Omitted[i] = fieldNames.Replace(omitted)
	}
	s.report = search.Report(cases)
	s.report.Baseline = baseline
	s.report.Evaluate()
	if s.report.ExitCode == judge.ExitExpected {
		must(t, servers.checkDialed())
	}
	if enabled(acceptVariable) {
		must(t, s.accept())
	}
	var text strings.Builder
	must(t, (*reports.Gate)(&s.report).Text(&text, reports.TextOptions{Width: textWidth, AllInFull: a.ShowLimits}))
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
