package runner

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// In a plan that names its programs, request commands are no workers. Each is sent to a replica that listens, as by a
// load balancer, and its output counts as that replica's.

// sendBalanced runs the request command of each arrival, and returns how they have ended.
func (s *stage) sendBalanced() []trace.Exit {
	if len(s.app.Requests) == 0 || s.setting.Serves() {
		return nil
	}
	var senders sync.WaitGroup
	exits := make([]trace.Exit, len(s.script.Starts))
	for i, arrival := range s.script.Starts {
		senders.Go(func() {
			exits[i] = trace.Exit{Killed: true}
			if replica := s.awaitListener(i+1, s.target(i)+1, s.begin+arrival+plan.Warmup, s.stop()); replica != nil {
				exits[i] = s.send(s.requestOf(i), i+1, replica.Worker, replica, s.now(), s.stop())
			}
		})
	}
	senders.Wait()
	return exits
}

// awaitListener returns the target of the nth request at a time, or as soon as a replica is ready. It returns nil if
// none is before the stop.
func (r *run) awaitListener(n, target int, at, stop time.Duration) *Client {
	if at >= stop {
		return nil
	}
	r.expect(at, stop)
	runs := func(c *Client) bool { return !c.Ended() && !c.Inconclusive() }
	for ; at < stop && slices.ContainsFunc(r.workers(), runs); at += time.Second {
		time.Sleep(untilSlot(requestSlot+n, at-r.now()))
		if replica := nth(r.entrance(), target); replica != nil {
			if r.findServers() {
				return nil
			}
			return replica
		}
	}
	if r.Calm {
		r.workers()[0].Unknown(r.whyNoListener())
	}
	return nil
}

// entrance returns the replicas that get requests. They belong to the program "web", or else to the first program
// that listens on $PORT, or else on any port. If that program is down, no other takes its place.
func (r *run) entrance() []*Client {
	for _, wantsUsualPort := range []bool{true, false} {
		for _, s := range r.plan.Programs {
			replicas := r.replicasOf(s.Program)
			isEntrance := slices.ContainsFunc(replicas, func(c *Client) bool {
				return s.Program == plan.Web || c.listensOn(c.Port()) || (c.isReady() && !wantsUsualPort)
			})
			if isEntrance {
				return slices.DeleteFunc(replicas, func(c *Client) bool { return c.Ended() || !c.isReady() })
			}
		}
	}
	return nil
}

// whyNoListener prefers the failure of a program, which may be the server.
func (r *run) whyNoListener() string {
	for _, c := range r.workers() {
		var exit trace.Exit
		r.locked(func() { exit = r.Exits[c.Worker-1] })
		if exit.Status != 0 {
			output := cmp.Or(format.OneLine(format.Excerpt(r.rawLines(c.Worker))), "it printed nothing")
			return fmt.Sprintf("%s exited with status %d before any program got a request: %s",
				c.Replica(c.Worker), exit.Status, output)
		}
	}
	nobody := "no program"
	if len(r.replicasOf(plan.Web)) > 0 {
		nobody = "no replica of " + plan.Web
	}
	return fmt.Sprintf("%s listened on a TCP port within %s of virtual time, so none got the request. "+
		"Start the server on $PORT, or leave out --request", nobody, format.Seconds(r.plan.Stop))
}

// replicasOf returns the workers of a program, including those that have ended.
func (r *run) replicasOf(program string) []*Client {
	isOther := func(c *Client) bool { return r.setting.Replica(c.Worker).Program != program }
	return slices.DeleteFunc(slices.Clone(r.workers()), isOther)
}

// nth takes the replicas in turn, as a load balancer does. n is counted from 1. It returns nil if there are none.
func nth(replicas []*Client, n int) *Client {
	if len(replicas) == 0 {
		return nil
	}
	return replicas[(n-1)%len(replicas)]
}
