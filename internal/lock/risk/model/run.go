package model

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/lock/harness/simulator"
	"github.com/holdfast-io/holdfast/internal/lock/verdict"
	_ "github.com/holdfast-io/holdfast/internal/world/simservers" // for Sentinel and Redis Cluster
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// WallLimit is the timeout of a run. Most take milliseconds, or seconds with a JVM.
const WallLimit = time.Minute

// JobName is the name of every job's scenario.
const JobName = "risk"

// Job is one run in the simulator.
type Job struct {
	// Scenario is the text of its file.
	Scenario string
	Lock     string
	Seed     uint64
	TTL      time.Duration
	// Server is [Question.Server].
	Server string
}

// Player executes and checks a job. An error ends the study.
type Player func(context.Context, Job) (judge.Run, error)

// runInProcess is the default [Player].
func (s *Study) runInProcess(ctx context.Context, j Job) (judge.Run, error) {
	scenario, err := scenarios.Parse(JobName, []byte(j.Scenario))
	if err != nil {
		return judge.Run{}, err
	}
	lock, err := s.Lock(j.Lock)
	if err != nil {
		return judge.Run{}, err
	}
	c := play.Config{Scenario: scenario, Lock: lock, World: simulator.World{}, Seed: j.Seed, TTL: j.TTL, Server: j.Server, WallLimit: WallLimit}.WithDefaults()
	return verdict.Assess(c, play.Play(ctx, c), "", judge.Unconfirmed), nil
}

// runTrials runs trials to completion. They are independent, so the result does not depend on which
// player runs which.
func (s *Study) runTrials(ctx context.Context, trials []*trial) error {
	players := s.Players
	if len(players) == 0 {
		players = []Player{s.runInProcess}
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	left := make(chan *trial, len(trials))
	for _, t := range trials {
		left <- t
	}
	close(left)
	var progressMu sync.Mutex
	onRun := func(t *trial) {
		progressMu.Lock()
		defer progressMu.Unlock()
		if !t.done() {
			s.addPlanned(1)
		}
		if s.Done != nil {
			s.Done()
		}
	}
	var all sync.WaitGroup
	errs := make([]error, len(players))
	for i, player := range players {
		all.Go(func() {
			for t := range left {
				if errs[i] = t.runAll(ctx, player, onRun); errs[i] != nil {
					stop()
					return
				}
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

// runAll executes the runs of a trial. Cancellation of ctx is not an error.
func (t *trial) runAll(ctx context.Context, player Player, onRun func(*trial)) error {
	for !t.done() && ctx.Err() == nil {
		text, err := scenarios.Encode(t.scenario())
		if err != nil {
			return err
		}
		q := &t.part.question
		run, err := player(ctx, Job{Scenario: string(text), Lock: q.Lock, Seed: t.seed, TTL: q.TTL, Server: q.Server})
		if ctx.Err() != nil {
			break
		}
		if err != nil {
			return err
		}
		t.recordRun(run)
		onRun(t)
	}
	return nil
}

// anything accepts any verdict from every check, so that suspicions are not confirmed by replay.
var anything = func() scenarios.Expect {
	all := map[string]string{}
	for _, c := range checks.All() {
		if c.Name != checks.Conduct {
			all[c.Name] = "any"
		}
	}
	return scenarios.Expect{scenarios.Default: all}
}()

func fixed(d time.Duration) nemesis.Span { return nemesis.Span{Fixed: d.Truncate(time.Microsecond)} }

// scenario returns the trial's next run: one hold by c1, and another client's first attempt.
func (t *trial) scenario() *scenarios.Scenario {
	q, p := t.part.question, t.part
	hold, usual := t.hold, q.usual()
	if p.cause == working && q.varied() {
		hold = t.next
	}
	end := max(hold, t.asks)
	nodes := map[cluster.Topology]int{cluster.Single: 1, cluster.Replicated: 2, cluster.Independent: q.voters(p.lock)}
	s := &scenarios.Scenario{
		Name:     JobName,
		About:    "One hold, and somebody else who wants the lock.",
		Topology: map[string]cluster.Topology{scenarios.Default: p.topology()},
		Nodes:    nodes,
		Clients:  2,
		Locks:    []string{p.lock.Name},
		Final:    scenarios.Final{Wait: nemesis.TTLs(2)},
		Expect:   anything,
	}
	if p.cause != working && !t.needsControlRun {
		r := Rate{Size: t.next}
		if p.cause.rate != nil {
			r = *p.cause.rate(&q.Causes)
		}
		node := nodeName(t.node)
		if p.elects() { // in a cluster, n1 may not have the lock
			node = "primary"
		}
		f, lasts := p.cause.fault(node, r)
		if kill, ok := f.(nemesis.Kill); ok && p.lock.Store != "" { // a grant is on disk before it is acknowledged
			kill.Data = cluster.Keep
			f = kill
		}
		if p.cause != pausing { // the hold and its lease have ended by then
			lasts = min(lasts, hold+q.TTL)
		}
		s.Nemesis = nemesis.Plan{{When: nemesis.Trigger{At: fixed(t.at)}, Fault: f, For: fixed(lasts)}}
		if p.cause.replicated && p.elects() { // or the delayed writes would arrive during the election
			lost := nemesis.Cut{From: []string{"primary"}, To: []string{"replicas"}, Direction: nemesis.Both, Mode: cluster.Drop}
			s.Nemesis = append(nemesis.Plan{{When: nemesis.Trigger{At: fixed(t.at - time.Microsecond)}, Fault: lost}}, s.Nemesis...)
		}
		if p.cause.before != nil && r.Size > 0 {
			s.Nemesis = append(nemesis.Plan{{Fault: p.cause.before(r)}}, s.Nemesis...)
		}
		end = max(end, t.at+lasts)
	}
	// The other clients return at the lock's usual rate. More than fifty attempts per TTL would not
	// change who holds the lock when a lease ends.
	length := end + usual + q.TTL/2
	s.Length = fixed(length)
	s.Workload = scenarios.Workload{
		Kind: scenarios.Update, Resource: q.Resource, ClientTimeout: fixed(q.clientTimeout),
		Hold: fixed(usual), Think: fixed(min(max(q.Use.gap()-usual, q.TTL/50), length)),
		Retry: nemesis.TTLs(0.025), Stagger: fixed(t.asks),
		AcquireTimeout: nemesis.TTLs(4), CallTimeout: nemesis.TTLs(1), WriteTimeout: nemesis.TTLs(4),
	}
	if hold != usual { // the window closes before the victim's second hold
		s.Workload.Windows = []scenarios.Window{{To: fixed(hold + q.TTL/100), Client: victim, Hold: fixed(hold)}}
	}
	switch {
	case t.lossRun != nil:
		t.addOthers(s)
	case q.long(usual): // the victim's return would reveal the overrun of the rival's hold, which is another trial
		s.Workload.Clients = map[string]scenarios.ClientWorkload{victim: {Rounds: 1}}
	}
	return s
}
