package sim

import "strings"

// resourceSession is the protected resource's end of a connection: requests
// and replies are lines.
type resourceSession struct {
	in     input
	handle func(line []byte) []byte
}

func (w *World) newResourceSession(client string) *resourceSession {
	if w.cfg.Resource == nil {
		return &resourceSession{handle: func([]byte) []byte { return nil }}
	}
	return &resourceSession{handle: w.cfg.Resource(client)}
}

// feed answers the lines that are complete.
func (s *resourceSession) feed(chunk string) []byte {
	s.in.add(chunk)
	var out []byte
	for {
		line, rest, whole := strings.Cut(s.in.unread, "\n")
		if !whole {
			return out
		}
		if reply := s.handle([]byte(line)); reply != nil {
			out = append(append(out, reply...), '\n')
		}
		s.in.unread = rest
	}
}
