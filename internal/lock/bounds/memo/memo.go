// Package memo compares a team's options within its bounds: its lock as it is, with changes and with a fence, and the
// locks of other stores.
//
//	memo.go       the options, and the searches that fill them in
//	table.go      the table and the sentences that every format has
//	text.go       the table for a terminal; markdown.go has the whole memo
//	picture.go    the picture that compares the options
//
// Real servers cost time for each simulated second, so an alternative works for at most 1.5 TTLs, or 6 s if that is
// more. Longer work would only repeat its renewals. If the bounds have a crash but no failover, a crash on Sentinel can
// lead to a failover with a lag of 10 ms.
package memo

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/files/outfile"
	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Memo is the answer for a team's lock, with its options.
type Memo struct {
	*bounds.Result
	Options []*Option `json:"options,omitempty"`

	hasRates bool
}

// Option is a row of the table.
type Option struct {
	// ID is the same for every lock: current, changes, fence, or one of [Alternatives].
	ID    string `json:"id"`
	Name  string `json:"name"`
	About string `json:"about"`
	// Missing is why the option could not be run, and how to get it. The other fields may then be empty.
	Missing string         `json:"missing,omitempty"`
	Answer  *bounds.Result `json:"answer,omitempty"`
	// Service and Yearly are nil if they are not known. Problems says why.
	Service  *bounds.Service      `json:"service,omitempty"`
	Yearly   map[bounds.Harm]Rate `json:"yearly,omitempty"`
	Problems []string             `json:"problems,omitempty"`
	// Command repeats the answer. It is set by [Memo.SaveOptions].
	Command string `json:"command,omitempty"`

	lock   string
	search *bounds.Search
	// asked are the team's bounds for this option, and searched those that stand for them in the runs.
	asked, searched bounds.Bounds
	assumed         []string
}

// Rate is a number of times a year, with its interval.
type Rate struct {
	Yearly float64 `json:"yearly"`
	Low    float64 `json:"low"`
	High   float64 `json:"high"`
}

// Question is what a comparison needs.
type Question struct {
	// Bounds are those that were asked, and Own is the search that has found the memo's result.
	Bounds bounds.Bounds
	Own    *bounds.Search
	// Alternatives has some of [Alternatives]. SearchOf returns the search of a built-in lock, or nil if the program
	// lacks it. Those searches run concurrently.
	Alternatives []string
	SearchOf     func(lock string) *bounds.Search
	// Yearly, if set, estimates how often each harm occurs. The lock is "" for the team's own.
	Yearly func(ctx context.Context, lock string, b bounds.Bounds) (map[bounds.Harm]Rate, error)
	// Print gets the table as text, row by row.
	Print func(text string)
}

// alternative is a built-in lock on another store. It renews its lease, and its holder stops when that fails.
type alternative struct {
	id, name, about, lock string
	topology              cluster.Topology
}

var alternatives = []alternative{
	{"sentinel", "Sentinel", "the lock reference on a Redis primary with two replicas; " +
		"down-after-milliseconds is 1500 to 2000, not the default of 30000", "reference", cluster.Sentinel},
	{"etcd", "etcd", "the mutex of etcd's client on three members", "etcd", ""},
	{"postgres", "PostgreSQL", "a row with an expiry on one server", "postgres+renewal", ""},
}

// Alternatives returns the IDs of the options on other stores.
func Alternatives() []string {
	var ids []string
	for _, a := range alternatives {
		ids = append(ids, a.id)
	}
	return ids
}

// The IDs of the options that keep the team's lock.
const (
	current = "current"
	changes = "changes"
	fence   = "fence"
)

// Compare adds the options to a memo whose result has its remedies. After an interrupt it keeps the complete ones.
func (m *Memo) Compare(ctx context.Context, q Question) {
	if ctx.Err() != nil {
		return
	}
	own, others := m.ownOptions(q), alternativeOptions(q)
	m.hasRates = q.Yearly != nil
	table := m.newTextTable(slices.Concat(own, others), q.Bounds)
	add := func(o *Option) {
		if ctx.Err() != nil {
			return
		}
		if len(m.Options) == 0 {
			q.Print(table.header())
		}
		m.Options = append(m.Options, o)
		q.Print(table.row(o))
	}
	before := q.Own.Runs()
	for _, o := range own {
		o.fill(ctx, q)
		add(o)
	}
	m.Runs += q.Own.Runs() - before
	filling := make([]sync.WaitGroup, len(others))
	for i, o := range others {
		filling[i].Go(func() { o.fill(ctx, q) })
	}
	for i, o := range others {
		filling[i].Wait()
		add(o)
	}
	m.Interrupted = m.Interrupted || ctx.Err() != nil
	if len(m.Options) > 0 {
		q.Print(table.footer())
	}
}

func (m *Memo) ownOptions(q Question) []*Option {
	var options []*Option
	add := func(id, name, about string, b bounds.Bounds, answer *bounds.Result) {
		name = text.Clip(m.Lock, longestName) + " " + name
		o := &Option{ID: id, Name: name, About: about, Answer: answer, search: q.Own, asked: b, searched: b}
		options = append(options, o)
	}
	verdict := *m.Result // the memo already has the rest
	verdict.Causes, verdict.Remedies = nil, nil
	add(current, "as it is", "on "+text.Nodes(m.Nodes), q.Bounds, &verdict)
	if len(m.Remedies) > 0 {
		remedy := m.Remedies[0]
		var needed []string
		for _, c := range remedy.Changes {
			needed = append(needed, c.What+": "+c.Needed)
		}
		name := "with " + text.Count(len(needed), "change")
		changed := remedy.Confirmed.Bounds // they lack what the lock could not get, which still belongs to the row
		changed.Failover = cmp.Or(changed.Failover, q.Bounds.Failover)
		if m.Bounds.ClockRate == 0 {
			changed.ClockRate = q.Bounds.ClockRate
		}
		add(changes, name, strings.Join(needed, "; "), changed, remedy.Confirmed)
	}
	if q.Bounds.Resource != scenarios.Issuing {
		fenced := q.Bounds
		fenced.Resource = scenarios.Issuing
		add(fence, "with a fence", "the resource issues tokens from a sequence, and checks them", fenced, nil)
	}
	return options
}

// usualLag is the lag of replication that is assumed if the bounds give none.
const usualLag = 10 * time.Millisecond

func alternativeOptions(q Question) []*Option {
	var options []*Option
	for _, a := range alternatives {
		if !slices.Contains(q.Alternatives, a.id) {
			continue
		}
		o := &Option{ID: a.id, Name: a.name, About: a.about, lock: a.lock, search: q.SearchOf(a.lock), asked: q.Bounds}
		b := &o.asked
		b.Topology, b.ClientTimeout = a.topology, 0
		if a.topology.Replicates() && b.Crash.Nodes > 0 && b.Failover.Lag == 0 {
			b.Failover = bounds.Failover{Lag: usualLag}
			o.assumed = append(o.assumed,
				fmt.Sprintf("a crash can lead to a failover, to a replica that lags by %v", usualLag))
		}
		// Real servers cost time for each simulated second. These locks repeat their renewals unchanged, and this
		// much work outlasts a renewal that fails, the rest of its lease, and the notification of the holder.
		o.searched = *b
		if enough := max(b.TTL*3/2, 6*time.Second); b.Work > enough {
			o.searched.Work = enough
			o.assumed = append(o.assumed, fmt.Sprintf("the lock renews its lease, so work of %s stands for %s",
				text.Duration(enough), text.Duration(b.Work)))
		}
		options = append(options, o)
	}
	return options
}

// fill runs what the option still lacks.
func (o *Option) fill(ctx context.Context, q Question) {
	if o.search == nil {
		o.Missing = "this program lacks the lock " + o.lock + ": use the holdfast that make install builds, " +
			"or add Catalogue: builtin.Locks() and Servers: servers.Real() to your cli.Program"
		return
	}
	if err := o.search.CanRun(ctx, o.searched); err != nil {
		o.Missing = judge.WhyFailed(err.Error())
		return
	}
	if o.Answer == nil {
		o.Answer = o.search.Verdict(ctx, o.searched)
	}
	for _, a := range o.Answer.Answers {
		if a.Reason != "" && !slices.Contains(o.Problems, a.Reason) {
			o.Problems = append(o.Problems, a.Reason)
		}
	}
	jobs := o.searched
	if o.lock != "" { // every row gets the same jobs, without an assumed fault
		jobs.Failover = q.Bounds.Failover
	}
	if service, err := o.search.Service(ctx, jobs); err == nil {
		o.Service = &service
	} else {
		o.Problems = append(o.Problems, "its jobs could not be measured: "+judge.WhyFailed(err.Error()))
	}
	if q.Yearly == nil {
		return
	}
	var err error
	if o.Yearly, err = q.Yearly(ctx, o.lock, o.asked); err != nil {
		o.Problems = append(o.Problems, "it has no yearly rate: "+judge.WhyFailed(err.Error()))
	}
}

// File returns the text of the bounds file of the option.
func (o *Option) File() string { return o.searched.File() }

// Assumed lists what the answer for the option rests on.
func (o *Option) Assumed() []string {
	return slices.Concat(o.assumed, cmp.Or(o.Answer, new(bounds.Result)).Assumptions)
}

// SaveOptions writes the bounds of each option into a directory, and sets its Command.
func (m *Memo) SaveOptions(dir string) error {
	stem := filepath.Join(dir, "option-")
	for _, o := range m.Options {
		if o.Answer == nil {
			continue
		}
		path, err := outfile.WriteScenario(stem+o.ID+".yaml", []byte(o.File()))
		if err != nil {
			return fmt.Errorf("save the bounds of an option: %w", err)
		}
		o.Command = o.Answer.Command(path)
	}
	return nil
}
