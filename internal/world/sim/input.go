package sim

import "strings"

// input is the received data of a connection. Strings cut from it stay valid.
type input struct {
	// unread has not been consumed. A reader replaces it with a suffix of itself.
	unread string
	// joined, unless it is empty, ends with unread. Its spare capacity makes a large request that
	// arrives in many chunks cost linear time.
	joined strings.Builder
}

// add appends a chunk to the unread data.
func (in *input) add(chunk string) {
	switch {
	case in.unread == "":
		in.joined.Reset()
		in.unread = chunk
	case chunk != "":
		if in.joined.Len() != len(in.unread) {
			in.joined.Reset()
			in.joined.WriteString(in.unread)
		}
		in.joined.WriteString(chunk)
		in.unread = in.joined.String()
	}
}
