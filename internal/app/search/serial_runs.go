package search

import (
	"regexp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/serial"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// serialRuns collects the evidence for a [serial.Model].
type serialRuns struct {
	serial.Evidence
	calibration *calibration
	// everyone has the numbers of all workers.
	everyone []int
	// turn is the time between the starts of two workers.
	turn time.Duration
}

func (c *calibration) makeSerialRuns() (serial.Evidence, error) {
	s := &serialRuns{calibration: c, turn: c.profile.Duration + time.Second}
	s.Profile = c.profile
	for i := range c.Workers {
		s.everyone = append(s.everyone, i+1)
	}
	for _, pattern := range c.SerialIgnore {
		s.Ignored = append(s.Ignored, regexp.MustCompile(pattern)) // the front end has compiled it
	}
	for _, o := range slices.Concat([]*outcome{c.alone}, c.otherCommands) {
		s.Runs = append(s.Runs, serial.Run{Trace: o.Trace, Order: []int{1}, Length: o.Stop})
	}
	if c.nobody != nil {
		s.Runs = append(s.Runs, serial.Run{Trace: c.nobody.Trace})
	}
	learn := s.learnLoop
	if c.planner.hasArrivals() {
		learn = s.learnArrivals
	}
	err := learn()
	return s.Evidence, err
}

// repeat runs a job again with other random numbers. A program that fails on another date gets no repetition.
func (s *serialRuns) repeat(first *trace.Trace, j Job) (serial.Repetition, error) {
	j.Fresh, j.Reseeded = true, true
	o, err := s.calibration.executor.experiment(j)
	if err != nil || o.provesNothing() {
		return serial.Repetition{}, err
	}
	return serial.Repetition{First: first, Second: o.Trace}, nil
}

// learnLoop gives each worker the time of one run. Several programs keep one replica each.
func (s *serialRuns) learnLoop() (err error) {
	alone := s.calibration.alone
	if s.Varied, err = s.repeat(alone.Trace, Job{Plan: alone.plan, Shifted: true}); err != nil {
		return err
	}
	if s.Profile.Workload.IsPipeline() {
		s.turn = 0
		s.Reseeded, err = s.repeat(alone.Trace, Job{Plan: alone.plan})
	} else {
		s.turn = alone.Stop + s.Profile.StopGrace() + 2*time.Second
		s.Reseeded.First = alone.Trace
		s.Reseeded.Second, err = s.run([]int{2}, nil)
	}
	if err == nil {
		_, err = s.run(s.everyone, nil)
	}
	return err
}

// learnArrivals needs all orders of all subsets only if the workers differ.
func (s *serialRuns) learnArrivals() (err error) {
	c := s.calibration
	workers, reversed := s.everyone, slices.Clone(s.everyone)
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
	shifted := s.job(workers, nil, s.turn)
	shifted.Shifted = true
	if s.Varied, err = s.repeat(traces[1], shifted); err != nil {
		return err
	}
	if s.Profile.Workload.Loops() {
		s.Reseeded, err = s.repeat(c.alone.Trace, Job{Plan: c.alone.plan})
	} else {
		err = s.runSpread()
	}
	if err != nil {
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
	o, err := c.executor.experiment(s.job(s.everyone, nil, s.turn+plan.ProbeInterval))
	if err == nil && !o.provesNothing() {
		s.Runs = append(s.Runs, serial.Run{Trace: o.Trace, Order: s.everyone, IsSpread: true})
	}
	return err
}

// runOrders runs each order of each subset of the workers, or if those are too many, lets each worker come first.
func (s *serialRuns) runOrders() error {
	const maxPermuted = 3 // workers, which have 15 orders
	workers := s.everyone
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
		if _, err := s.run(s.everyone[:len(list)], list); err != nil {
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
	if !s.Profile.Workload.IsPipeline() {
		return Job{Plan: p, Experiment: trace.Experiment{IsSerial: true}}
	}
	// Only a job needs a replica for each arrival. A run with all arrivals goes on, to show which work recurs.
	p.Programs = slices.Clone(s.calibration.planner.programs)
	for i, scale := range p.Programs {
		if s.Profile.Workload.RoleOf(scale.Program) != trace.Job {
			p.Programs[i].Replicas = 1
		}
	}
	if len(order) == s.calibration.Workers {
		p.Stop *= 2
	}
	p.Stop += p.LastStart()
	return Job{Plan: p}
}

// run lets some workers come one after the other. It lengthens the turn if a worker was still active at its end.
func (s *serialRuns) run(order, commands []int) (*trace.Trace, error) {
	j := s.job(order, commands, s.turn)
	o, err := s.calibration.executor.observe(j)
	if err != nil {
		return nil, err
	}
	if !j.Experiment.IsSerial {
		s.Runs = append(s.Runs, serial.Run{Trace: o.Trace, Order: order, Length: j.Plan.Stop})
		return o.Trace, nil
	}
	for i, worker := range order[:len(order)-1] {
		overlaps := o.LastActive(worker) >= j.Plan.Starts[order[i+1]-1]
		if overlaps && s.Profile.Workload.Has(trace.Job) && s.turn <= j.Plan.Stop {
			s.turn = min(4*s.turn+s.Profile.Lease(), j.Plan.Stop+trace.StopGrace+time.Second)
			return s.run(order, commands)
		}
	}
	length := time.Duration(len(order)-1)*s.turn + j.Plan.Stop
	s.Runs = append(s.Runs, serial.Run{Trace: o.Trace, Order: order, Length: length})
	return o.Trace, nil
}
