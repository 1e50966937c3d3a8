package adapter

import (
	"strings"
	"sync"
)

// The optional lines with which an adapter supplies source lines; see package protocol.
// None starts with a number, so each side ignores them if it is older than the other.
const (
	offersStacks   = "#stacks push" // from the adapter: it reports after each send
	offersOnDemand = "#stacks ask"  // from the adapter: it reports when asked
	enableStacks   = "#stacks on"
	askForStack    = "#stack?"
	stackPrefix    = "#stack" // followed by frames, each behind a tab
)

// stacks is the state of that exchange for one lock.
type stacks struct {
	mu      sync.Mutex
	report  func([]string) // nil unless the adapter has offered stacks and the run wants them
	enabled bool
}

// preamble returns the line that must precede the next call, if any. It is sent with that call,
// so that the adapter wakes no more often than in a run without stacks.
func (s *stacks) preamble() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.report == nil || s.enabled {
		return ""
	}
	s.enabled = true
	return enableStacks + "\n"
}

func (s *stacks) isEnabled() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.enabled
}

// handleStackLine handles a line about stacks, and reports whether it was one.
func (l *lock) handleStackLine(line string) bool {
	if !strings.HasPrefix(line, stackPrefix) {
		return false
	}
	s := &l.stacks
	s.mu.Lock()
	defer s.mu.Unlock()
	switch fields := strings.Split(strings.TrimSuffix(line, "\r"), "\t"); fields[0] {
	case offersStacks, offersOnDemand:
		if s.report == nil && l.host != nil && l.host.Stacks != nil {
			s.report = l.host.Stacks(func() {
				if fields[0] == offersOnDemand && s.isEnabled() {
					l.program.Send(askForStack)
				}
			})
		}
	case stackPrefix:
		if s.enabled {
			for i, frame := range fields {
				fields[i] = l.file.secrets.Redact(frame)
			}
			s.report(fields[1:])
		}
	default:
		return false
	}
	return true
}
