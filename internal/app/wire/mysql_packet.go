package wire

import (
	"bytes"
	"encoding/binary"
	"strconv"
)

// cutMySQLPacket returns the first packet in b, and reports whether it is complete.
func cutMySQLPacket(b []byte) (sequence byte, payload, rest []byte, ok bool) {
	if len(b) < 4 {
		return 0, nil, b, false
	}
	size := 4 + int(binary.LittleEndian.Uint32(b)&mysqlFullPacket)
	if size > len(b) {
		return 0, nil, b, false
	}
	return b[3], b[4:size], b[size:], true
}

// mysqlFullPacket is the size of a packet whose payload continues in the next.
const mysqlFullPacket = 0xffffff

// mysqlStream joins packets with their continuations.
type mysqlStream struct {
	data     []byte
	payload  []byte // of the full packets so far
	sequence byte   // of the first of them
}

// next returns the next payload and the number of its first packet, and reports false if it is incomplete.
func (s *mysqlStream) next() (byte, []byte, bool) {
	for {
		sequence, payload, rest, ok := cutMySQLPacket(s.data)
		if !ok {
			return 0, nil, false
		}
		s.data = rest
		if s.payload == nil && len(payload) < mysqlFullPacket {
			return sequence, payload, true
		}
		if s.payload == nil {
			s.sequence = sequence
		}
		s.payload = append(s.payload, payload...)
		if len(payload) < mysqlFullPacket {
			payload, s.payload = s.payload, nil
			return s.sequence, payload, true
		}
	}
}

// mysqlFields reads the fields of a payload. Beyond its end they are empty or 0.
type mysqlFields []byte

func (f *mysqlFields) bytes(n uint64) []byte {
	n = min(n, uint64(len(*f)))
	b := (*f)[:n]
	*f = (*f)[n:]
	return b
}

// fixed reads an integer of n bytes.
func (f *mysqlFields) fixed(n uint64) uint64 {
	var b [8]byte
	copy(b[:], f.bytes(n))
	return binary.LittleEndian.Uint64(b[:])
}

// length reads a length-encoded integer.
func (f *mysqlFields) length() uint64 {
	switch n := f.fixed(1); n {
	case 0xfc:
		return f.fixed(2)
	case 0xfd:
		return f.fixed(3)
	case 0xfe:
		return f.fixed(8)
	default:
		return n
	}
}

// appendMySQLLength appends a length-encoded integer.
func appendMySQLLength(b []byte, n uint64) []byte {
	switch {
	case n < mysqlNull:
		return append(b, byte(n))
	case n < 1<<16:
		return append(b, 0xfc, byte(n), byte(n>>8))
	case n < 1<<24:
		return append(b, 0xfd, byte(n), byte(n>>8), byte(n>>16))
	}
	return binary.LittleEndian.AppendUint64(append(b, 0xfe), n)
}

// text reads a length-encoded string.
func (f *mysqlFields) text() string { return string(f.bytes(f.length())) }

// terminated reads a string that ends with a zero byte.
func (f *mysqlFields) terminated() string {
	text, rest, _ := bytes.Cut(*f, []byte{0})
	*f = rest
	return string(text)
}

// failure reads an error after its first byte.
func (f mysqlFields) failure() (code uint64, message string) {
	code = f.fixed(2)
	if bytes.HasPrefix(f, []byte("#")) {
		f.bytes(6) // the SQLSTATE
	}
	return code, string(f)
}

// The sizes of the binary protocol's numbers by their type. All other values begin with their length.
var (
	mysqlIntegers = map[byte]uint64{0x01: 1, 0x02: 2, 0x03: 4, 0x08: 8, 0x09: 4, 0x0d: 2}
	mysqlFloats   = map[byte]uint64{0x04: 4, 0x05: 8}
)

// value reads a value of the binary protocol.
func (f *mysqlFields) value(kind byte) string {
	if size, ok := mysqlIntegers[kind]; ok {
		unused := 64 - 8*size
		return strconv.FormatInt(int64(f.fixed(size)<<unused)>>unused, 10)
	}
	if size, ok := mysqlFloats[kind]; ok {
		return "0x" + strconv.FormatUint(f.fixed(size), 16)
	}
	return f.text()
}

// values reads the values of the binary protocol. Bit offset+i of nulls is set if value i is NULL.
func (f *mysqlFields) values(kinds, nulls []byte, offset int) (values []string) {
	for i, kind := range kinds {
		if bit := offset + i; bit/8 < len(nulls) && nulls[bit/8]&(1<<(bit%8)) != 0 {
			values = append(values, "NULL")
		} else {
			values = append(values, f.value(kind))
		}
	}
	return values
}

// skipAttributes skips the query attributes that precede the text of a query.
func (f *mysqlFields) skipAttributes() {
	count := f.length()
	f.length() // the number of sets, which is 1
	if count == 0 {
		return
	}
	nulls := f.bytes((count + 7) / 8)
	f.bytes(1)
	var kinds []byte
	for ; count > 0 && len(*f) > 0; count-- {
		kinds = append(kinds, byte(f.fixed(2)))
		f.text() // its name
	}
	f.values(kinds, nulls, 0)
}

// row reads a row of the text protocol, or of the binary one with these types.
func (f *mysqlFields) row(isBinary bool, kinds []byte) (columns []string) {
	if isBinary {
		const reservedBits = 2
		f.bytes(1)
		return f.values(kinds, f.bytes(uint64(len(kinds)+reservedBits+7)/8), reservedBits)
	}
	for len(*f) > 0 {
		if (*f)[0] == mysqlNull {
			f.bytes(1)
			columns = append(columns, "NULL")
		} else {
			columns = append(columns, f.text())
		}
	}
	return columns
}

// column reads the definition of a column.
func (f mysqlFields) column() (name string, kind byte) {
	const kindFromEnd = 6 // MariaDB may insert fields before the fixed ones
	if len(f) >= kindFromEnd {
		kind = f[len(f)-kindFromEnd]
	}
	for range 4 { // the catalog, the schema and two names of the table
		f.text()
	}
	return f.text(), kind
}
