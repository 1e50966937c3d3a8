package gotest

import (
	"cmp"
	"testing"
)

// subtest is a subtest that has started and waits for its result. All subtests are started
// before anything runs, so that -run decides what is run, while the report can still cover
// all of them at once and put bugs first.
type subtest struct {
	t *testing.T
	// skip, if set when the subtest is finished, is why it is skipped.
	skip string
	// stale, if set, is why the saved plan of the subtest has tested nothing.
	stale string
	// parent is true if the subtest has subtests of its own.
	parent bool
	finish chan struct{}
	done   chan struct{}
}

// startSubtest starts a subtest of parent. It returns nil if the flags of go test exclude it.
func (s *session) startSubtest(parent *testing.T, name string) *subtest {
	sub, started := &subtest{finish: make(chan struct{}), done: make(chan struct{})}, make(chan *testing.T)
	go func() {
		defer close(sub.done)
		parent.Run(name, func(t *testing.T) {
			started <- t
			<-sub.finish
			if why := cmp.Or(sub.skip, sub.stale); why != "" && !t.Failed() {
				t.Skip(why)
			}
		})
	}()
	select {
	case sub.t = <-started:
		s.subtests = append(s.subtests, sub)
		return sub
	case <-sub.done:
		s.filtered = true
		return nil
	}
}

// finishSubtests lets the subtests return, in order but children before their parent.
func (s *session) finishSubtests() {
	for _, parents := range []bool{false, true} {
		for _, sub := range s.subtests {
			if sub.parent == parents {
				close(sub.finish)
				<-sub.done
			}
		}
	}
	s.subtests = nil
}
