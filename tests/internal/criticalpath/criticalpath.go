// Package criticalpath models a search on many idle cores, from the log of that search on one core. It schedules the
// jobs as package ahead does, and assumes enough memory.
package criticalpath

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/ahead"
)

// Steps returns the length of the critical path in jobs, given a core for every job that could run.
func Steps(log []ahead.Entry) int {
	const cores = 128
	m := model{workers: make([]worker, cores), cost: func(string) time.Duration { return 1 }}
	log = slices.Clone(log)
	for i := range log {
		log[i].Planning = 0
	}
	return int(m.run(log))
}

// Time returns how long the search would take on some cores.
//
// The first runs with copies also start the originals. What they take beyond their median is therefore taken from
// them, and each worker pays it in its first run with copies.
func Time(log []ahead.Entry, cores int) time.Duration {
	m := model{workers: make([]worker, cores), isFresh: map[string]bool{}}
	took := map[string]time.Duration{}
	var first []ahead.LoggedJob
	hasHadFault := false
	for _, entry := range log {
		for _, j := range entry.Jobs {
			took[j.Key], m.isFresh[j.Key] = j.Took, !j.IsCopied
			hasHadFault = hasHadFault || !j.IsCalm
			if j.IsCopied && !hasHadFault {
				first = append(first, j)
			}
		}
	}
	usual := median(first)
	for _, j := range first {
		took[j.Key] = min(j.Took, usual)
		m.warmUp += j.Took - took[j.Key]
	}
	m.cost = func(key string) time.Duration {
		if d, wasAsked := took[key]; wasAsked {
			return d
		}
		return usual
	}
	return m.run(log)
}

func median(jobs []ahead.LoggedJob) time.Duration {
	if len(jobs) == 0 {
		return 0
	}
	var times []time.Duration
	for _, j := range jobs {
		times = append(times, j.Took)
	}
	slices.Sort(times)
	return times[len(times)/2]
}

// WithoutForecasts returns the log of the same search if nothing runs ahead, so that only batches are parallel.
func WithoutForecasts(log []ahead.Entry) []ahead.Entry {
	log = slices.Clone(log)
	for i := range log {
		log[i].Next, log[i].WarmsUp = nil, false
	}
	return log
}

type worker struct {
	// free is when the worker's latest job ends.
	free   time.Duration
	isWarm bool
}

type model struct {
	workers []worker
	cost    func(key string) time.Duration
	warmUp  time.Duration
	isFresh map[string]bool
}

func (m *model) run(log []ahead.Entry) (now time.Duration) {
	// guessed has the end of each job that has run ahead.
	guessed, wasAsked := map[string]time.Duration{}, map[string]bool{}
	var previous ahead.Entry
	var previousStart time.Duration
	for _, entry := range log {
		now += entry.Planning
		spare := m.workers[1:] // one core is kept for the search
		for _, key := range previous.Next {
			_, hasStarted := guessed[key]
			if w := next(spare, previousStart); w != nil && w.free < now && !hasStarted && !wasAsked[key] {
				guessed[key] = m.start(w, key, previousStart)
			}
		}
		for i := range spare {
			if previous.WarmsUp && !spare[i].isWarm && spare[i].free <= previousStart && m.warmUp > 0 {
				m.start(&spare[i], "", previousStart)
			}
		}
		previous, previousStart = entry, now
		workers := m.workers
		if entry.IsExclusive {
			workers = workers[:1]
		}
		for _, j := range entry.Jobs {
			end, hasStarted := guessed[j.Key]
			if !hasStarted || wasAsked[j.Key] {
				end = m.start(next(workers, previousStart), j.Key, previousStart)
			}
			wasAsked[j.Key] = true
			now = max(now, end)
		}
	}
	return now
}

// next returns the worker that takes a job which is ready at some time, or nil if there is none. Among idle workers it
// is the one that has worked last, as in the pool.
func next(workers []worker, ready time.Duration) (chosen *worker) {
	for i := range workers {
		w := &workers[i]
		switch {
		case chosen == nil, max(w.free, ready) < max(chosen.free, ready):
			chosen = w
		case w.free <= ready && w.free > chosen.free:
			chosen = w
		}
	}
	return chosen
}

// start gives a worker a job, and returns its end.
func (m *model) start(w *worker, key string, ready time.Duration) time.Duration {
	w.free = max(w.free, ready) + m.cost(key)
	if !w.isWarm && !m.isFresh[key] {
		w.free += m.warmUp
		w.isWarm = true
	}
	return w.free
}
