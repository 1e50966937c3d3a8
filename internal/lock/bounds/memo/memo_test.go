package memo

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
	"github.com/holdfast-io/holdfast/scenarios"
)

// compare returns the memo of a lock, and its table as it was printed. The server of etcd is missing, the program lacks
// the lock for Sentinel, and a renewing Redis lock stands in for that on PostgreSQL.
func compare(ctx context.Context, t *testing.T, lock impl.Spec, flow string, q Question) (*Memo, string) {
	t.Helper()
	b, err := bounds.Parse("bounds.yaml", []byte(flow))
	if err != nil {
		t.Fatal(err)
	}
	notInstalled := func(context.Context, *scenarios.Scenario, time.Duration) (*history.History, error) {
		return nil, errors.New("install etcd")
	}
	searches := map[string]*bounds.Search{
		"etcd":             bounds.New(bounds.Lock{Run: notInstalled}),
		"postgres+renewal": bounds.New(bounds.InProcess(named("reference"))),
	}
	var table strings.Builder
	q.Bounds, q.Own, q.Alternatives = b, bounds.New(bounds.InProcess(lock)), Alternatives()
	q.SearchOf = func(lock string) *bounds.Search { return searches[lock] }
	q.Print = func(text string) { table.WriteString(text) }
	m := &Memo{Result: q.Own.Verdict(ctx, b)}
	q.Own.AddCauses(ctx, m.Result)
	q.Own.AddRemedies(ctx, m.Result)
	m.Compare(ctx, q)
	return m, table.String()
}

func TestTable(t *testing.T) {
	yearly := func(_ context.Context, lock string, b bounds.Bounds) (map[bounds.Harm]Rate, error) {
		if lock != "" {
			return nil, errors.New("the model lacks it")
		}
		return map[bounds.Harm]Rate{bounds.TwoHolders: {b.Pause.Seconds(), 0.1, 123.4}, bounds.LostUpdate: {}}, nil
	}
	m, table := compare(t.Context(), t, named("watchdog"), "{ttl: 10s, work: 20s, pause: 12s}", Question{Yearly: yearly})
	golden.Check(t, "table.txt", table)
	t.Chdir(t.TempDir())
	if err := m.SaveOptions("within"); err != nil {
		t.Fatal(err)
	}
	saved, err := bounds.Load("within/option-fence.yaml")
	if err != nil || saved.Resource != scenarios.Issuing || !strings.Contains(m.Options[2].Command, "option-fence") {
		t.Errorf("the row of the fence cannot be repeated: %v, %+v, %q", err, saved, m.Options[2].Command)
	}
}

// A quorum lock cannot get a failover, and the lock that stands in for PostgreSQL can.
func TestARowWithoutItsFaultHasNoAnswer(t *testing.T) {
	const file = "{ttl: 10s, nodes: 3, work: 1s, pause: 12s, failover: {lag: 5s}, at-once: 1, harm: lost-update}"
	_, table := compare(t.Context(), t, own.Redlock(), file, Question{})
	golden.Check(t, "untried.txt", table)
}

func TestAnOptionThatFinishesNoJobIsNotSafe(t *testing.T) {
	m, table := compare(t.Context(), t, own.Basic(), "{ttl: 10s, work: 1m}", Question{})
	fenced := m.Options[2]
	if fenced.ID != fence || fenced.standing() != stuck || m.Cells(fenced)[1].Class == good {
		t.Error(table)
	}
}

func TestTheNameOfALockStaysText(t *testing.T) {
	lock := own.Basic()
	lock.Name = "<b>|```"
	m, _ := compare(t.Context(), t, lock, "{ttl: 10s, work: 1s}", Question{})
	var markdown strings.Builder
	if err := m.WriteMarkdown(&markdown, "options.png"); err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "memo.md.txt", markdown.String())
	if svg := m.SVG(); strings.Contains(svg, "<b>") || strings.Contains(svg, "NaN") {
		t.Errorf("the picture is malformed: %s", svg)
	}
}

func TestAnInterruptKeepsTheRowsThatAreComplete(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	atFence := func(_ context.Context, _ string, b bounds.Bounds) (map[bounds.Harm]Rate, error) {
		if b.Resource == scenarios.Issuing {
			interrupt()
		}
		return nil, ctx.Err()
	}
	m, table := compare(ctx, t, own.Basic(), "{ttl: 10s, work: 1s}", Question{Yearly: atFence})
	if len(m.Options) != 1 || !m.Interrupted {
		t.Errorf("interrupted: %v\n%s", m.Interrupted, table)
	}
}

func named(name string) impl.Spec {
	all := own.All()
	return all[slices.IndexFunc(all, func(s impl.Spec) bool { return s.Name == name })]
}
