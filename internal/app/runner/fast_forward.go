package runner

import (
	"cmp"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/idle"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// maxReplicaDelay suits gunicorn, which kills a process after 30 s without a heartbeat. The process sleeps 15 of them.
const maxReplicaDelay = 10 * time.Second

// fastForward delays the workers that only poll; see package idle. A run without [Setting.FastForward] has a nil
// fastForward, which its methods accept. The run's mutex guards it.
type fastForward struct {
	tracker *idle.Tracker
	// wokeAt has the time at which each worker last woke up.
	wokeAt map[int]time.Duration
	// news is closed and replaced to end all delays.
	news chan struct{}
}

// startFastForward is called when the run's time begins.
func (r *run) startFastForward() {
	if rules := r.setting.FastForward; rules != nil {
		f := &fastForward{idle.NewTracker(&r.Trace, rules), map[int]time.Duration{}, make(chan struct{})}
		r.locked(func() { r.fastForward = f })
	}
}

// observe is called for each new event, and again when a request has been answered.
func (f *fastForward) observe(event int) {
	if f != nil && f.tracker.Observe(event) {
		f.wakeAll()
	}
}

// noteExit is called when an actor ends, which may release its locks in a database.
func (f *fastForward) noteExit(at time.Duration) {
	if f != nil {
		f.tracker.Expect(at)
		f.wakeAll()
	}
}

func (f *fastForward) wakeAll() {
	close(f.news)
	f.news = make(chan struct{})
}

// expect announces when an actor starts and is stopped, so that no worker is delayed around these times.
func (r *run) expect(start, stop time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if f := r.fastForward; f != nil {
		f.tracker.Expect(start)
		f.tracker.Expect(stop)
	}
}

// delayIfIdle is called when a worker is about to run. It returns early at any news.
func (c *Client) delayIfIdle() {
	r := c.run
	if c.FastForward == nil || !c.isWorker() {
		return
	}
	delay, news := c.idleDelay()
	if delay == 0 {
		return
	}
	from, timer := r.now(), time.NewTimer(untilSlot(c.slot(), delay))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-c.killed:
	case <-news:
		c.sleepToSlot(0)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	d := trace.Delay{Worker: c.Worker, From: from, To: r.now()}
	r.FastForwards = append(r.FastForwards, d)
	r.fastForward.tracker.Delayed(d)
	r.fastForward.wokeAt[c.Worker] = d.To
}

// idleDelay returns for how long a worker is to be delayed, and the channel that ends the delay.
func (c *Client) idleDelay() (time.Duration, <-chan struct{}) {
	r := c.run
	r.mu.Lock()
	defer r.mu.Unlock()
	f, now := r.fastForward, r.now()
	if f == nil { // the replicas of a service are starting
		return 0, nil
	}
	isInExchange := now-f.wokeAt[c.Worker] < trace.ReplyTime
	f.wokeAt[c.Worker] = now
	// A plan names a fault by the number of a request, which a delay would change.
	awaitsFault := len(r.pending) > 0
	if isInExchange || awaitsFault || c.stopping.Load() || c.pausedFor() > 0 {
		return 0, nil
	}
	delay := f.tracker.Delay(c.Worker, now)
	if c.Serves() { // the run would end if a replica seemed to be silent
		delay = min(delay, cmp.Or(c.Silence, trace.DefaultSilence)/4, maxReplicaDelay)
	}
	return delay, f.news
}
