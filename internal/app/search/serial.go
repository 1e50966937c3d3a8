package search

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/serial"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// errModel makes a search begin again, with the model of the serial runs as its invariant. The calibration needs that
// invariant from its first run on, and the serial runs need the calibration.
var errModel = errors.New("the serial runs are known")

// requireState ends a search with serial runs early if its runs are too large to compare.
func (c *calibration) requireState() (result, error) {
	if c.Serial && !c.first.Observed {
		return result{unproven: because(InconclusiveRun, serial.TooLarge)}, errStop
	}
	return result{}, nil
}

// learnSerialRuns makes the serial runs, or if the model has them, finds out whether it would notice a bug.
func (c *calibration) learnSerialRuns() (result, error) {
	switch {
	case !c.Serial:
		return result{}, nil
	case c.model != nil:
		return c.weighModel(), nil
	}
	s := &serialRuns{calibration: c, turn: c.profile.Duration + time.Second}
	s.Profile = c.profile
	for _, pattern := range c.SerialIgnore {
		s.Ignored = append(s.Ignored, regexp.MustCompile(pattern)) // the front end has compiled it
	}
	s.Runs = []serial.Run{{Trace: c.alone.Trace, Order: []int{1}, Length: c.alone.Stop}}
	learn := s.learnJob
	if c.profile.Workload.Loops() {
		learn = s.learnLoop
	}
	if err := learn(); err != nil {
		return result{}, err
	}
	c.model = serial.NewModel(s.Evidence)
	return result{}, errModel
}

func (c *calibration) weighModel() (r result) {
	r.covered = judge.Coverage{Compared: c.model.Compared()}
	switch unread := c.model.Unread(); {
	case len(unread) > 0:
		advice := "use --postgres in place of --real"
		if c.Postgres {
			advice = fmt.Sprintf("test with less data (a request may change %d rows, and a transaction %d of a table)",
				trace.MaxRows, trace.MaxRowsOfTable)
		}
		r.doubt = because(UncomparedData, strings.Join(unread[:min(len(unread), 3)], ", "), advice)
	case len(r.covered.Compared) == 0 && c.Check == "" && c.Once == "":
		r.doubt = because(NothingCompared)
	}
	return r
}

// serialRuns collects the evidence for a [serial.Model].
type serialRuns struct {
	serial.Evidence
	calibration *calibration
	// turn is the time between the starts of two workers.
	turn time.Duration
}

// everyone returns the numbers of all workers.
func (s *serialRuns) everyone() (workers []int) {
	for i := range s.calibration.Workers {
		workers = append(workers, i+1)
	}
	return workers
}

// learnLoop gives each worker the time of one run. Several programs keep one replica each, and get all requests.
func (s *serialRuns) learnLoop() (err error) {
	c := s.calibration
	if c.planner.workload().passesWorkOn {
		p := c.alone.plan
		p.Stop *= 2
		turn := min(s.turn, c.alone.Stop/time.Duration(c.Workers))
		p.Starts = plan.Staggered(c.Workers, turn, turn)
		o, err := c.executor.observe(Job{Plan: p})
		if err == nil {
			s.Varied, s.Runs = o.Trace, append(s.Runs, serial.Run{Trace: o.Trace, Order: s.everyone(), Length: p.Stop})
		}
		return err
	}
	s.turn = c.alone.Stop + plan.StopGrace + 2*time.Second
	if s.Varied, err = s.run([]int{2}, nil); err == nil {
		_, err = s.run(s.everyone(), nil)
	}
	return err
}

// learnJob needs all orders of all subsets only if the workers differ.
func (s *serialRuns) learnJob() error {
	c := s.calibration
	varied, err := c.executor.observe(Job{Plan: c.alone.plan, Fresh: true, Reseeded: true, Shifted: true})
	if err != nil {
		return err
	}
	if c.nobody != nil {
		s.Runs = append(s.Runs, serial.Run{Trace: c.nobody.Trace})
	}
	s.Varied = varied.Trace
	workers, reversed := s.everyone(), s.everyone()
	slices.Reverse(reversed)
	orders := [][]int{reversed[:1], workers, reversed}
	for n := 2; n < len(workers); n++ {
		orders = append(orders, workers[:n])
	}
	traces := make([]*trace.Trace, len(orders))
	for i, order := range orders {
		if traces[i], err = s.run(order, nil); err != nil {
			return err
		}
	}
	if err := s.runSpread(); err != nil {
		return err
	}
	if c.profile.Commands > 1 {
		return s.runCommands()
	}
	if m := serial.NewModel(s.Evidence); m.Agree(c.alone.Trace, traces[0]) && m.Agree(traces[1], traces[2]) {
		return nil
	}
	return s.runOrders()
}

// runSpread lets a day pass between two workers. The timers of an idle server would make that too costly.
func (s *serialRuns) runSpread() error {
	c := s.calibration
	if c.profile.Workload.Serves() || c.Deployment.UsesServers() {
		return nil
	}
	o, err := c.executor.experiment(s.job(s.everyone(), nil, s.turn+plan.ProbeInterval))
	if err == nil && !o.provesNothing() {
		s.Runs = append(s.Runs, serial.Run{Trace: o.Trace, Order: s.everyone(), IsSpread: true})
	}
	return err
}

// runOrders runs each order of each subset of the workers, or if those are too many, lets each worker come first.
func (s *serialRuns) runOrders() error {
	const maxPermuted = 3 // workers, which have 15 orders
	workers := s.everyone()
	s.IsPartial = len(workers) > maxPermuted
	orders := rotations(workers)
	if !s.IsPartial {
		orders = sequences(workers, len(workers), false)
	}
	for _, order := range orders {
		if slices.ContainsFunc(s.Runs, func(r serial.Run) bool { return slices.Equal(r.Order, order) }) {
			continue
		}
		if _, err := s.run(order, nil); err != nil {
			return err
		}
	}
	return nil
}

// runCommands is [serialRuns.runOrders] for a service whose workers differ in their request commands.
func (s *serialRuns) runCommands() error {
	const maxPermuted = 6 // commands times workers; two commands for three workers make 14 lists
	var usual []int
	for i := range s.calibration.Workers {
		usual = append(usual, i%s.Profile.Commands)
	}
	commands, lists := usual[:s.Profile.Commands], rotations(usual)
	if s.IsPartial = len(commands)*len(usual) > maxPermuted; !s.IsPartial {
		lists = sequences(commands, len(usual), true)
	}
	for _, list := range lists {
		if _, err := s.run(s.everyone()[:len(list)], list); err != nil {
			return err
		}
	}
	return nil
}

func rotations(list []int) (all [][]int) {
	for i := range list {
		all = append(all, slices.Concat(list[i:], list[:i]))
	}
	return all
}

// sequences returns all sequences of some elements with a length from 1 to a limit.
func sequences(elements []int, limit int, mayRepeat bool) (all [][]int) {
	for i, first := range elements {
		all = append(all, []int{first})
		rest := elements
		if !mayRepeat {
			rest = slices.Delete(slices.Clone(elements), i, i+1)
		}
		if limit > 1 {
			for _, tail := range sequences(rest, limit-1, mayRepeat) {
				all = append(all, append([]int{first}, tail...))
			}
		}
	}
	return all
}

func (s *serialRuns) job(order, commands []int, turn time.Duration) Job {
	p := plan.Plan{Starts: slices.Repeat([]time.Duration{plan.Never}, slices.Max(order)), Commands: commands}
	p.Stop = s.calibration.alone.Stop
	for i, worker := range order {
		p.Starts[worker-1] = time.Duration(i) * turn
	}
	return Job{Plan: p, Experiment: trace.Experiment{IsSerial: true}}
}

// run lets some workers come one after the other. It lengthens the turn if a worker was still active at its end.
func (s *serialRuns) run(order, commands []int) (*trace.Trace, error) {
	j := s.job(order, commands, s.turn)
	o, err := s.calibration.executor.observe(j)
	if err != nil {
		return nil, err
	}
	for i, worker := range order[:len(order)-1] {
		overlaps := o.LastActive(worker) >= j.Plan.Starts[order[i+1]-1]
		if overlaps && s.Profile.Workload.Has(trace.Job) && s.turn <= j.Plan.Stop {
			s.turn = min(4*s.turn+s.Profile.Lease(), j.Plan.Stop+plan.StopGrace+time.Second)
			return s.run(order, commands)
		}
	}
	length := time.Duration(len(order)-1)*s.turn + j.Plan.Stop
	s.Runs = append(s.Runs, serial.Run{Trace: o.Trace, Order: order, Length: length})
	return o.Trace, nil
}
