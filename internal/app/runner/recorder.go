package runner

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/orders"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These are the reasons why the effect of a request cannot be predicted.
const (
	obstacleData       = "the data is not all in the simulated Redis"
	obstacleConcurrent = "a worker makes several requests at once"
	obstacleBlocking   = "a request blocks, as BLPOP does"
	obstacleEndless    = "the program does not end"
	obstacleLength     = "the requests are too many"
	obstacleStream     = "the program uses streams"
)

// recorder records the effect of each request that the [scheduler] releases as a step of an [orders.Record].
// Package orders uses the record to predict other orders without running them. The run's mutex guards the
// recorder.
type recorder struct {
	orders.Record
	run     *run
	workers []workerRecord
	aliases aliases
	keys    map[keyID]*keyRecord
	// accesses counts the accesses that have been examined.
	accesses int
	// lines has the number of lines that were printed before each step.
	lines []int
}

// keyID identifies a key among the keys of all servers, whatever its database is.
type keyID struct{ server, name string }

type workerRecord struct {
	// step is the index of its latest step, or -1.
	step   int
	thread string
	// reply has the bytes of the reply in this step.
	reply []byte
	// writes counts its steps that have changed a key.
	writes  int
	watched []keyID
}

type keyRecord struct {
	initial, content string
	hash             orders.Hash
	// watchers has an entry for each worker that WATCHes the key: "dirty" if the key has changed since the
	// WATCH, and otherwise the writes that have left the key unchanged.
	watchers map[int]string
}

// value returns a hash of the key's content and of the state of its watchers.
func (k *keyRecord) value() orders.Hash {
	if len(k.watchers) == 0 {
		return k.hash
	}
	return k.hash.Append(orders.HashOf(fmt.Sprint(k.watchers)))
}

func newRecorder(r *run) *recorder {
	n := r.plan.Workers()
	rec := &recorder{run: r, aliases: aliases{}, keys: map[keyID]*keyRecord{}}
	rec.workers = slices.Repeat([]workerRecord{{step: -1}}, n)
	rec.First = make([]orders.Request, n)
	switch {
	case !r.setting.Workload.Ends():
		rec.Obstacle = obstacleEndless
	case r.servers != nil:
		rec.Obstacle = obstacleData
	}
	for _, m := range r.models {
		contents, _ := m.Contents() // a stream matters only if a worker uses it
		for name, content := range contents {
			k := rec.key(keyID{m.address, name})
			k.initial, k.content = content, content
			rec.aliases.keep(content)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	rec.accesses = len(r.Accesses)
	return rec
}

func (rec *recorder) key(id keyID) *keyRecord {
	if rec.keys[id] == nil {
		rec.keys[id] = &keyRecord{watchers: map[int]string{}}
	}
	return rec.keys[id]
}

func (rec *recorder) giveUp(obstacle string) { rec.Obstacle = cmp.Or(rec.Obstacle, obstacle) }

// arrive notes a worker's next request, which may overlap with its previous request. The caller
// holds the mutex.
func (rec *recorder) arrive(h *heldRequest, overlaps bool) {
	e := &h.event
	w := &rec.workers[e.Worker-1]
	w.thread = cmp.Or(w.thread, e.Thread)
	isOtherThread := e.Thread != "" && e.Thread != w.thread
	switch {
	case e.Kind != trace.Redis:
		rec.giveUp(obstacleData)
	case overlaps || isOtherThread:
		rec.giveUp(obstacleConcurrent)
	}
	request := orders.Request{Text: orders.HashOf(h.text), Site: orders.HashOf(rec.run.decoder.pattern(h.text))}
	if w.step < 0 {
		rec.First[e.Worker-1] = request
		return
	}
	if strings.HasPrefix(strings.TrimPrefix(string(w.reply), "-"), "NOSCRIPT") { // the retry belongs to the same step
		w.reply = nil
	} else {
		rec.Steps[w.step].Next = request
	}
}

// noteReply passes the bytes of a reply to the scheduler, if there is one.
func (c *Client) noteReply(b []byte) {
	s := c.run.scheduler.Load()
	if s == nil {
		return
	}
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	if rec := s.recorder; !s.isOpen && rec.Obstacle == "" {
		rec.workers[c.Worker-1].reply = append(rec.workers[c.Worker-1].reply, b...)
	}
	s.notify()
}

// noteUnordered counts a request of an actor that is no worker.
func (c *Client) noteUnordered() {
	c.requests.Add(1)
	if s := c.run.scheduler.Load(); s != nil && c.replica != nil {
		c.run.mu.Lock()
		defer c.run.mu.Unlock()
		s.recorder.giveUp("a request command uses the data itself")
	}
}

// begin starts recording the request that the scheduler is about to release.
func (rec *recorder) begin(worker int) {
	rec.run.mu.Lock()
	defer rec.run.mu.Unlock()
	w := &rec.workers[worker-1]
	w.step, w.reply = len(rec.Steps), nil
	rec.Steps = append(rec.Steps, orders.Step{Worker: worker})
	rec.lines = append(rec.lines, len(rec.run.printed))
}

// end completes the step for a request, unless a key has expired or the run has become unpredictable.
func (rec *recorder) end(event int) {
	r := rec.run
	r.mu.Lock()
	e := observation{r.Events[event], r.rawEvents[event]}
	commands := rec.examineAccesses()
	rec.giveUp(obstacleOf(&e))
	skip := rec.Expired || rec.Obstacle != ""
	r.mu.Unlock()
	if skip {
		return
	}
	contents, ok := r.modelAt(e.Server).Contents(slices.AppendSeq([]string{""}, maps.Keys(commands))...)
	r.mu.Lock()
	defer r.mu.Unlock()
	if !ok {
		rec.giveUp(obstacleStream)
	}
	rec.completeStep(&e, commands, contents)
}

// examineAccesses returns the commands on each key since the last call, and notes any expiry.
func (rec *recorder) examineAccesses() map[string][]string {
	r, commands := rec.run, map[string][]string{}
	for ; rec.accesses < len(r.Accesses); rec.accesses++ {
		a := &r.Accesses[rec.accesses]
		rec.Expired = rec.Expired || a.Verb.Has(trace.Expired)
		raw := r.rawAccesses[rec.accesses]
		commands[nameOf(raw.key)] = append(commands[nameOf(raw.key)], raw.command)
	}
	return commands
}

var (
	// unpredictable matches the commands that depend on more than the keys in the server's trace.
	unpredictable = regexp.MustCompile(`^(KEYS|SCAN|DBSIZE|SORT.*|FLUSH.*|SWAPDB|.?SUBSCRIBE|.?RAND.*|SPOP)$`)
	// bulkLength matches the length of a string, which varies with the digits of a time.
	bulkLength = regexp.MustCompile(`\$\d+\r\n`)
	// timeLeft matches the reply to TTL for a key that expires.
	timeLeft = regexp.MustCompile(`^:\d+\r\n$`)
)

// obstacleOf returns why a request's effect cannot be predicted, or "".
func obstacleOf(e *observation) string {
	for _, words := range e.raw.commands {
		if unpredictable.MatchString(words[0]) {
			return "the program uses " + words[0]
		}
	}
	if e.Answered == 0 {
		return obstacleBlocking
	}
	return ""
}

// completeStep records the reply and the key changes of the worker's current step. commands has the commands
// that were executed on each key, and contents has each key's content afterwards.
func (rec *recorder) completeStep(e *observation, commands map[string][]string, contents map[string]string) {
	w := &rec.workers[e.Worker-1]
	step := &rec.Steps[w.step]
	onLock := slices.ContainsFunc(slices.Collect(maps.Keys(commands)), func(key string) bool {
		return rec.run.setting.Locks.IsLock(rec.run.decoder.key(key))
	})
	rec.aliases.define(e.Worker, w.writes, e.raw.commands, onLock)
	reply := bulkLength.ReplaceAllString(string(w.reply), "$$")
	if rec.run.decoder.redisVerb(e.raw.commands[0][0]).Has(trace.TTL) && timeLeft.MatchString(reply) {
		reply = ":"
	}
	step.Reply = orders.HashOf(rec.aliases.replace(e.Worker, replaceNumbers(reply, rec.run.pids)))

	before := map[keyID]orders.Hash{}
	for name := range commands {
		before[keyID{e.Server, name}] = rec.key(keyID{e.Server, name}).value()
	}
	if slices.ContainsFunc(e.raw.commands, endsWatch) {
		for _, id := range w.watched {
			before[id] = rec.keys[id].value()
		}
		for _, id := range w.watched {
			delete(rec.keys[id].watchers, e.Worker)
		}
		w.watched = nil
	}
	wrote := false
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		wrote = rec.update(e, name, commands[name], contents[name]) || wrote
	}
	if wrote {
		w.writes++
	}
	for id, value := range before {
		key := orders.HashOf(id.server, replaceNumbers(id.name, rec.run.pids))
		step.Keys = append(step.Keys, orders.Change{Key: key, Before: value, After: rec.keys[id].value()})
	}
	slices.SortFunc(step.Keys, func(a, b orders.Change) int { return cmp.Compare(a.Key, b.Key) })
}

func endsWatch(words []string) bool {
	return slices.Contains([]string{"EXEC", "DISCARD", "UNWATCH"}, words[0])
}

// update applies a request to a key, and reports whether its content has changed.
func (rec *recorder) update(e *observation, name string, commands []string, content string) (changed bool) {
	const dirty = "dirty"
	id := keyID{e.Server, name}
	k := rec.keys[id]
	changed = content != k.content
	d := rec.run.decoder
	mayWrite := slices.ContainsFunc(commands, func(c string) bool { return !d.redisVerb(c).Has(trace.Read) })
	write := d.pattern(d.requestText(&e.Event, &e.raw))
	for watcher, seen := range k.watchers {
		// A write that changes nothing may or may not abort the watcher's transaction. Recording the write
		// makes this a distinct state, so that a real run decides.
		if mayWrite && seen != dirty && !strings.Contains(seen, write) {
			k.watchers[watcher] += write
		}
		if changed {
			k.watchers[watcher] = dirty
		}
	}
	if _, watches := k.watchers[e.Worker]; !watches && slices.Contains(commands, "WATCH") {
		k.watchers[e.Worker] = ""
		rec.workers[e.Worker-1].watched = append(rec.workers[e.Worker-1].watched, id)
	}
	if changed {
		k.content, k.hash = content, 0
	}
	if changed && content != k.initial {
		k.hash = orders.HashOf(rec.aliases.replace(e.Worker, replaceNumbers(content, rec.run.pids)))
	}
	return changed
}

// finish adds the record to the trace, once the invariant has been checked.
func (rec *recorder) finish() {
	r := rec.run
	r.mu.Lock()
	defer r.mu.Unlock()
	readsTTL := func(a trace.Access) bool { return a.Verb.Has(trace.TTL) && a.PTTL >= 0 }
	_, rec.SeesMemory = r.app.Check.(Func)
	rec.SeesOutput = r.readOutput
	switch {
	case len(rec.Steps) >= orders.MaxLength:
		rec.giveUp(obstacleLength)
	case slices.ContainsFunc(r.Accesses[rec.accesses:], readsTTL):
		rec.giveUp("the check reads a TTL")
	case rec.SeesMemory && !r.checkedWork():
		rec.giveUp(obstacleData)
	}
	if rec.Obstacle != "" {
		r.Record = &orders.Record{Obstacle: rec.Obstacle}
		return
	}
	rec.addOutput()
	followsExpiry := func(s orders.Step) bool { return s.Reply == 0 }
	record := rec.Record // a copy, so that the trace does not keep the run in memory
	record.Steps = slices.DeleteFunc(record.Steps, followsExpiry)
	r.Record = &record
}

// addOutput gives each step the output of its worker that the invariant has seen.
func (rec *recorder) addOutput() {
	r := rec.run
	latest, begun := map[int]*orders.Step{}, 0
	for i, l := range r.printed {
		for ; begun < len(rec.Steps) && rec.lines[begun] <= i; begun++ {
			latest[rec.Steps[begun].Worker] = &rec.Steps[begun]
		}
		seen := r.matchesIn(l)
		if r.readOutput {
			seen = append(seen, timestamp.ReplaceAllString(l.text, "#"))
		}
		if step := latest[l.client.Worker]; step != nil && len(seen) > 0 {
			step.Printed = step.Printed.Append(orders.HashOf(l.client.normalizeLocked(strings.Join(seen, "\n"))))
		}
	}
}
