package framing

// Scanner splits a stream into messages whose header has their length.
type Scanner struct {
	start  []byte // of the current message
	length int    // how much of it has been seen
}

// Format describes such messages.
type Format struct {
	Header int
	// Size returns the length of a message, including its header.
	Size func(header []byte) int
	// Kept is how much of a message matters.
	Kept int
}

// Scan consumes b up to the end of a message. If it reaches that, it returns the start of the
// message, which is valid until the next call.
func (s *Scanner) Scan(b []byte, f Format) (start, rest []byte) {
	if s.length == 0 {
		s.start = s.start[:0]
	}
	b = s.consume(b, f.Header, f.Kept)
	if s.length < f.Header {
		return nil, b
	}
	size := max(f.Size(s.start), f.Header)
	b = s.consume(b, size, f.Kept)
	if s.length < size {
		return nil, b
	}
	s.length = 0
	return s.start, b
}

// IsInMessage reports whether a message has begun and not ended.
func (s *Scanner) IsInMessage() bool { return s.length > 0 }

func (s *Scanner) consume(b []byte, upTo, kept int) (rest []byte) {
	n := min(max(upTo-s.length, 0), len(b))
	s.start = append(s.start, b[:min(n, kept-len(s.start))]...)
	s.length += n
	return b[n:]
}
