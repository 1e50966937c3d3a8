package simservers

import "encoding/binary"

// record is what a server and the simulator exchange; see library/server/server.h in package virtual.
type record struct {
	kind, id, port, peerPort uint32
	data                     []byte
}

func (r record) appendTo(b []byte) []byte {
	for _, field := range [...]uint32{r.kind, r.id, r.port, r.peerPort, uint32(len(r.data))} {
		b = binary.NativeEndian.AppendUint32(b, field)
	}
	return append(b, r.data...)
}

// nextRecord decodes the first record of b. Its data points into b.
func nextRecord(b []byte) (r record, rest []byte) {
	const head = 20
	field := func(i int) uint32 { return binary.NativeEndian.Uint32(b[4*i:]) }
	end := head + field(4)
	return record{kind: field(0), id: field(1), port: field(2), peerPort: field(3), data: b[head:end]}, b[end:]
}
