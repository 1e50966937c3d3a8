package sim

import "encoding/binary"

// The defaults of stream-node-max-entries and stream-node-max-bytes.
const (
	maxBlockEntries = 100
	maxBlockBytes   = 4096
)

// streamBlock has the entries that Redis keeps in one listpack. Trimming with "~" removes only whole
// listpacks, so their boundaries decide which entries a slow consumer can still read.
type streamBlock struct {
	entries []streamEntry
	// The other fields include deleted entries.
	first        streamEntry
	last         streamID
	added, bytes int
}

func newStreamBlock(first streamEntry) streamBlock {
	const overhead = 13 // the listpack's header and end, two counters and a terminator
	b := streamBlock{first: first, bytes: overhead + packedIntSize(int64(len(first.pairs)/2))}
	for i := 0; i < len(first.pairs); i += 2 {
		b.bytes += packedSize(first.pairs[i])
	}
	return b
}

func (b *streamBlock) fits(e streamEntry) bool {
	size := b.bytes
	for _, s := range e.pairs {
		size += len(s)
	}
	return size < maxBlockBytes && b.added < maxBlockEntries
}

// add appends an entry. Redis stores flags, the ID relative to the first entry's, the fields unless they
// are those of the first entry, the values, and the number of these elements.
func (b *streamBlock) add(e streamEntry) {
	fields := int64(len(e.pairs) / 2)
	sameFields := len(e.pairs) == len(b.first.pairs)
	fieldBytes := packedIntSize(fields)
	for i := 0; i < len(e.pairs); i += 2 {
		sameFields = sameFields && e.pairs[i] == b.first.pairs[i]
		fieldBytes += packedSize(e.pairs[i])
		b.bytes += packedSize(e.pairs[i+1])
	}
	elements := 3 + fields
	if !sameFields {
		elements += 1 + fields
		b.bytes += fieldBytes
	}
	for _, v := range []int64{0, int64(e.id.ms - b.first.id.ms), int64(e.id.seq - b.first.id.seq), elements} {
		b.bytes += packedIntSize(v)
	}
	b.entries = append(b.entries, e)
	b.last = e.id
	b.added++
}

// packedSize returns the size of a listpack element. It is exact for those that do not fill a block.
func packedSize(s string) int {
	switch v, isInt := integer(s); {
	case isInt:
		return packedIntSize(v)
	case len(s) < 64:
		return len(s) + 2
	case len(s) < 126:
		return len(s) + 3
	}
	return len(s) + 4
}

func packedIntSize(v int64) int {
	if v >= 0 && v < 128 {
		return 2
	}
	for i, bits := range []int{13, 16, 24, 32} {
		if limit := int64(1) << (bits - 1); v >= -limit && v < limit {
			return 3 + i
		}
	}
	return 10
}

// radixNodes returns the size of the tree in which Redis indexes blocks by their first ID, from a
// byte of the ID on.
func radixNodes(blocks []streamBlock, depth int) int {
	const idBytes = 16
	if len(blocks) == 0 || depth == idBytes {
		return 1
	}
	key := func(i int) []byte {
		id := blocks[i].first.id
		return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, id.ms), id.seq)
	}
	shared := depth
	for shared < idBytes && key(0)[shared] == key(len(blocks) - 1)[shared] {
		shared++
	}
	if shared > depth {
		return 1 + radixNodes(blocks, shared)
	}
	nodes, start := 1, 0
	for end := 1; end <= len(blocks); end++ {
		if end == len(blocks) || key(end)[depth] != key(start)[depth] {
			nodes += radixNodes(blocks[start:end], depth+1)
			start = end
		}
	}
	return nodes
}
