package runner

import (
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

const (
	// restartInterval is how often a supervisor starts the replicas that have ended. With fixed times, one original
	// serves for most restarts.
	restartInterval = 10 * time.Second
	// maxRestarts bounds the restarts of a run, because a program may fail in a loop.
	maxRestarts = 2
)

// stage is a set of workers that run together: those of the plan, or those of a probe.
type stage struct {
	*run
	// script has the stage's arrivals and its stop, counted from begin.
	script plan.Plan
	begin  time.Duration
	// first is the number of the first worker. All later workers of the run belong to the stage.
	first int
	// killed has the goroutines that kill the servers which [stage.startServer] has started.
	killed sync.WaitGroup
}

func (s *stage) members() []*Client { return s.workers()[s.first-1:] }

func (s *stage) stop() time.Duration { return s.begin + s.script.Stop }

// requestOf returns the request command of an arrival, which is counted from 0.
func (s *stage) requestOf(arrival int) Actor {
	return s.app.Requests[s.script.Command(arrival)%len(s.app.Requests)]
}

// target returns the replica that gets the request of an arrival. Both are counted from 0.
func (s *stage) target(arrival int) int {
	revisits := s.script.Revisits && arrival == len(s.script.Starts)-1
	if s.script.Shared || revisits {
		return 0
	}
	return arrival
}

// execute runs the workers and the requests until all have ended.
func (s *stage) execute() error {
	isProbe := s.first > 1
	if !isProbe {
		if isReady, err := s.prepareApart(); !isReady {
			return err
		}
	}
	if s.setting.Serves() {
		if isReady, err := s.startServers(); !isReady {
			return err
		}
	}
	if !isProbe {
		s.startFaults()
	}
	var supervisors sync.WaitGroup
	members := s.members()
	for i, start := range workerStarts(s.script, s.setting.Workload) {
		supervisors.Go(func() { s.supervise(members[i], i, start) })
	}
	if senders := s.sendBalanced(); !isProbe {
		s.locked(func() { s.Senders = senders })
	}
	supervisors.Wait()
	if s.setting.Serves() {
		s.finishServing()
	}
	return nil
}

// supervise runs the ith worker of the stage, and starts its replica again as long as the plan asks for that.
func (s *stage) supervise(c *Client, i int, start time.Duration) {
	if start == plan.Never {
		s.leaveOut(c)
		return
	}
	start, stop := s.begin+start, s.stop()
	for {
		var exit trace.Exit
		if s.setting.Serves() {
			exit = s.serve(c, i, start, stop)
		} else {
			exit = s.work(c, start, stop)
		}
		s.locked(func() { s.Exits[c.Worker-1] = exit })
		if !s.restarts(c) {
			return
		}
		start = nextRestart(s.now())
		if c.Worker == s.Experiment.Rerun { // no rival may keep it from its work
			start = max(start, nextRestart(s.script.LastStart()+s.setting.Duration))
			stop = start + s.script.Stop
		}
		if start >= stop {
			return
		}
		time.Sleep(untilSlot(c.slot(), 0)) // replicas that end together get their numbers in a fixed order
		if len(s.workers()) >= plan.MaxWorkers {
			return
		}
		c = s.addReplica(s.setting.Replica(c.Worker))
		s.locked(func() {
			s.Workers++
			if len(s.Commands) == c.Worker-1 { // it gets the same request command again
				s.Commands = append(s.Commands, s.Commands[i])
			}
		})
	}
}

func nextRestart(after time.Duration) time.Duration {
	return after.Truncate(restartInterval) + restartInterval
}

// leaveOut ends a worker that takes no part in the run. A server that only gets no request keeps running.
func (s *stage) leaveOut(c *Client) {
	if !s.setting.Serves() {
		exit := trace.Exit{Stopped: !s.Experiment.IsSerial}
		c.end(exit)
		s.locked(func() { s.Exits[c.Worker-1] = exit })
	}
}

// restarts reports whether a worker that has had its turn is started again. Without a fault none is, so that a program
// that fails by itself is noticed.
func (s *stage) restarts(c *Client) bool {
	isRerun := c.Worker == s.Experiment.Rerun
	mayRestart := s.first == 1 && (isRerun || s.script.Restarts(c.Worker))
	if !mayRestart || c.Inconclusive() {
		return false
	}
	if !c.Ended() { // a server may still work after its response
		c.sleepToSlot(s.setting.Duration)
	}
	if isRerun {
		c.end(trace.Exit{Stopped: true})
		return true
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	hasRoom := s.Workers < s.script.Workers()+maxRestarts
	isJobDone := !c.exit.Killed && c.exit.Status == 0 && isJob(s.setting.Workload, s.ProgramOf(c.Worker))
	return c.Ended() && !c.exit.Stopped && len(s.Faults) > 0 && hasRoom && !isJobDone
}
