package orders

import (
	"hash/fnv"
	"io"
)

// Hash identifies a text. The zero Hash stands for none.
type Hash uint64

// HashOf returns the hash of a sequence of texts.
func HashOf(texts ...string) Hash {
	h := fnv.New64a()
	for _, text := range texts {
		_, _ = io.WriteString(h, text) // a hash accepts everything
		_, _ = h.Write([]byte{0})
	}
	return Hash(h.Sum64() | 1)
}

// Append returns the hash of a sequence with one more element.
func (h Hash) Append(next Hash) Hash {
	const multiplier = 0x9e3779b97f4a7c15
	h = (h + 1) * multiplier
	h = (h ^ h>>32 ^ next) * multiplier
	return h ^ h>>29
}

// Record is what a run shows about the effects of its requests.
type Record struct {
	// First has the first request of each worker.
	First []Request
	Steps []Step
	// Expired is true if the steps end early, because a key has expired.
	Expired bool
	// Obstacle, if not empty, is why this program's requests cannot be predicted.
	Obstacle string
	// SeesOutput is true if the invariant sees the order of printed lines, and SeesMemory if it
	// shares variables with the workers.
	SeesOutput, SeesMemory bool
}

// Request identifies a request. It is zero after a worker's last one.
type Request struct {
	// Text leaves out random tokens and times. Site is equal for the same code in any worker.
	Text, Site Hash
}

// Step is one request, and what its worker does until the next one.
type Step struct {
	Worker int
	// Keys are all on which the request depends.
	Keys           []Change
	Reply, Printed Hash
	Next           Request
}

// Change has the values of a key around a request. A value is zero if it is as the setup left it.
type Change struct{ Key, Before, After Hash }
