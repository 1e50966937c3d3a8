package simulator

import (
	"math/bits"
	"time"
)

// firstReview is the length of the history at which [play.Config.StopEarly] is first asked. Most runs
// end before. It is asked again whenever the length has doubled, so all reviews cost as much as two checks.
const firstReview = 1 << 12

// scheduleReview is called with the length of the history after each event. The review has an instant
// of its own, so that the scheduler does not decide which events it sees.
func (s *stage) scheduleReview(events int64) {
	if s.run.StopEarly != nil && events >= firstReview && bits.OnesCount64(uint64(events)) == 1 {
		time.AfterFunc(tieBreak, s.review)
	}
}

// review ends the history and the run if the run need not go on. What the clients do when they are
// canceled is not recorded, because it would look like the lock's failure to release.
func (s *stage) review() {
	if why := s.run.StopEarly(s.run.Recorder.History()); why != "" {
		s.run.Recorder.Finish()
		s.stoppedEarly.Store(&why)
		s.end.Do(func() { close(s.over) })
	}
}
