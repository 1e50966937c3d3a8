package causes

import (
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These rules find work that does not go on after a fault. Most compare the probes of a run with the probes of
// the same run without its fault.

// neverRecovers applies if no probe gets as far as it does without the fault.
//
//	w1  takes a permit, crashes
//	w2  when all leases have ended  finds no permit
//	w3  over a day later            finds no permit
func neverRecovers(f *facts.Facts) *Evidence {
	first, second := f.Shortfalls()
	if first == nil || second == nil || f.ProbesAreEarly() {
		return nil
	}
	return blockedProbe(f, first, "Neither did w%d, over a day later.")
}

// staysUnfinished applies if a job that is done only once stays in a state that its worker would have replaced.
//
//	w1  sets the status to running, crashes
//	w2  when all leases have ended  reads the status, exits
//	w3  over a day later            reads the status, exits
func staysUnfinished(f *facts.Facts) *Evidence {
	job, first, second := f.Unfinished(), f.Workers+1, f.Workers+2
	if job == nil || job.HasEffect || !f.KeepsAway(job, first) || !f.KeepsAway(job, second) || f.ProbesAreEarly() {
		return nil
	}
	const summary = `w%d left the state that it had set%s, and did not get to "%s". ` +
		"w%d started when all leases had ended, and w%d over a day later. Both found that state, and left it as it was."
	return at(job.Write, summary, f.Events[job.Write].Worker, place(f, job.Write),
		format.Shorten(job.Last, format.RequestLength), first, second).with(lastRequestOf(f, first))
}

// keepsProbesOut names the lock that is to blame if the program never recovers.
func keepsProbesOut(f *facts.Facts) *Evidence {
	h := f.Stuck()
	if h == nil || neverRecovers(f) == nil {
		return nil
	}
	return at(h.Acquire, "w%d left %s without a TTL, and workers that started days later could not get it.",
		h.Worker, h.Key)
}

// recoversLate applies if only a later probe gets through. It ignores a missing line, because the first probe may
// report other figures than usual.
//
//	w1  sets a flag, crashes
//	w2  when all leases have ended  clears the flag, exits
//	w3  over a day later            does the work
func recoversLate(f *facts.Facts) *Evidence {
	first, second := f.Shortfalls()
	if first == nil || second != nil || f.ProbesAreEarly() {
		return nil
	}
	if !first.Fails && !first.LacksWrite {
		return nil
	}
	return blockedProbe(f, first, "w%d did, over a day later.")
}

// blockedProbe describes the first probe. sequel is the format of a sentence about the later probe.
func blockedProbe(f *facts.Facts, s *facts.Shortfall, sequel string) *Evidence {
	probe := f.Workers + 1 + s.Member
	goal := "end without an error"
	if s.Step != "" {
		goal = `get to "` + s.Step + `"`
	}
	evidence := at(f.LastFault().Event, "w%d started when all leases had ended, and did not %s, "+
		"as it does without the fault. %s", probe, goal, fmt.Sprintf(sequel, f.LaterProbe()+s.Member))
	return evidence.with(lastRequestOf(f, probe))
}

func lastRequestOf(f *facts.Facts, worker int) int {
	return f.EventsOf(worker).FindLast((*trace.Event).IsRequest)
}

// scriptsKeepFailing applies if a worker goes on although Redis lacks its script, and never sends it. A fresh
// worker would load the script, so no probe shows this. A worker that fails is left to its supervisor.
func scriptsKeepFailing(f *facts.Facts) *Evidence {
	for worker := 1; worker <= f.Workers && f.Had(trace.Restarted); worker++ {
		first, last := f.MissingScript(worker)
		if first < 0 {
			continue
		}
		exit := f.Exit(worker)
		hadTimeToReload := !exit.Stopped || exit.At-f.Events[first].Answered > time.Second
		serves := f.Profile.Workload.Serves() && !exit.OfServer
		if hadTimeToReload && (exit.Status == 0 || serves) {
			evidence := at(first, "Redis answered NOSCRIPT. w%d went on without repeating the call, "+
				"and got that answer for the same script at %.3fs.", worker, f.Events[last].At.Seconds())
			return evidence.with(last)
		}
	}
	return nil
}
