package foreign

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
)

// stored is a test.jepsen file: blocks of Fressian, an index of their offsets, and a map of the
// test that refers to the history's block. See the comment at the top of jepsen/store/format.clj.
//
//	JEPSEN | version | where the index is | block | block | ...
//
// Jepsen writes the same entries to history.edn, one per line, so an entry's number is reported
// as its line.
type stored struct {
	file   io.ReaderAt
	blocks map[int32]int64 // offsets by block number
	root   int32
}

// magic begins every such file, and exportAdvice names the alternative in errors.
const (
	magic        = "JEPSEN"
	exportAdvice = "check the history.edn that Jepsen writes in the same directory"
)

// The kinds of blocks.
const (
	blockIndex  = 1
	blockValue  = 2
	blockMap    = 3 // begins with the number of the block that has the rest of it
	blockStream = 4
	blockVector = 5 // names blocks with its parts
)

// The block header: length including the header, checksum, kind, and padding.
const (
	headSize = 28
	crcAt    = 8
	kindAt   = 12
)

// isStored reports whether r is a binary test, and returns it as an io.ReaderAt.
func isStored(r io.Reader) (io.ReaderAt, bool) {
	file, ok := r.(io.ReaderAt)
	if !ok {
		return nil, false
	}
	head := make([]byte, len(magic))
	_, err := file.ReadAt(head, 0)
	return file, err == nil && string(head) == magic
}

// stored reads the entries of a binary test.
func (j *jepsen) stored(file io.ReaderAt) error {
	s := &stored{file: file}
	err := s.open()
	if err == nil {
		err = s.history(j)
	}
	var refused *entryError
	switch {
	case errors.As(err, &refused):
		return refused.error
	case err != nil:
		return fmt.Errorf("line %d: this test.jepsen cannot be read: %w; %s", j.entries+1, err, exportAdvice)
	}
	return nil
}

// entryError is an error in an entry's content, as opposed to the file's structure.
type entryError struct{ error }

// open reads the head of the file and its index.
func (s *stored) open() error {
	head := make([]byte, len(magic)+12)
	if _, err := s.file.ReadAt(head, 0); err != nil {
		return errors.New("its header is truncated")
	}
	if version := binary.BigEndian.Uint32(head[len(magic):]); version > 1 {
		return fmt.Errorf("its format version is %d; only 0 and 1 are supported", version)
	}
	at := int64(binary.BigEndian.Uint64(head[len(magic)+4:])) //nolint:gosec // a place beyond the file is refused
	if at == 0 {
		return errors.New("it has no index: its test ended before it was saved")
	}
	kind, b, err := s.block(at)
	if err != nil || kind != blockIndex || len(b)%12 != 4 {
		return errors.Join(errors.New("its index is damaged"), err)
	}
	s.root, s.blocks = int32(binary.BigEndian.Uint32(b)), map[int32]int64{}
	for b = b[4:]; len(b) > 0; b = b[12:] {
		s.blocks[int32(binary.BigEndian.Uint32(b))] = int64(binary.BigEndian.Uint64(b[4:]))
	}
	return nil
}

// block reads the block at a file offset.
func (s *stored) block(at int64) (kind uint16, data []byte, err error) {
	head := make([]byte, headSize)
	if at < 0 {
		return 0, nil, errors.New("a block has a negative offset")
	}
	if _, err := s.file.ReadAt(head, at); err != nil {
		return 0, nil, fmt.Errorf("a block at byte %d is cut off", at)
	}
	size := int64(binary.BigEndian.Uint64(head)) - headSize //nolint:gosec // checked at once
	if size < 0 || size > maxInputSize-at {
		return 0, nil, fmt.Errorf("a block at byte %d has an impossible length", at)
	}
	var b bytes.Buffer // grows with the actual data, not with the declared length
	if n, err := io.Copy(&b, io.NewSectionReader(s.file, at+headSize, size)); err != nil || n < size {
		return 0, nil, fmt.Errorf("a block at byte %d is cut off", at)
	}
	sum := binary.BigEndian.Uint32(head[crcAt:])
	clear(head[crcAt:kindAt])
	if crc32.Update(crc32.ChecksumIEEE(b.Bytes()), crc32.IEEETable, head) != sum {
		return 0, nil, fmt.Errorf("a block at byte %d has a wrong checksum: the file is damaged", at)
	}
	return binary.BigEndian.Uint16(head[kindAt:]), b.Bytes(), nil
}

func (s *stored) numbered(id int32) (kind uint16, data []byte, err error) {
	at, ok := s.blocks[id]
	if !ok {
		return 0, nil, fmt.Errorf("it has no block %d", id)
	}
	return s.block(at)
}

// history looks up the history's block in the test's map, and reads it.
func (s *stored) history(j *jepsen) error {
	kind, b, err := s.numbered(s.root)
	if err != nil {
		return err
	}
	if kind == blockMap && len(b) >= 4 {
		b = b[4:]
	} else if kind != blockValue {
		return fmt.Errorf("its test is in a block of unsupported type %d", kind)
	}
	test, err := (&fressian{rest: b}).value(0)
	if err != nil {
		return fmt.Errorf("its test: %w", err)
	}
	at, ok := test.get("history")
	if !ok || at.text != "block-ref" || len(at.items) != 1 {
		return errors.New("its test names no history")
	}
	return s.part(j, int32(at.items[0].n), 0) //nolint:gosec // a block that is not there is refused
}

// part reads the entries of a block, or of those that it names.
func (s *stored) part(j *jepsen, id int32, depth int) error {
	kind, b, err := s.numbered(id)
	if err != nil {
		return err
	}
	f := &fressian{rest: b}
	switch kind {
	case blockValue: // a list, or nil if nothing has happened
		v, err := f.value(0)
		for _, entry := range v.items {
			if err := j.storedEntry(entry); err != nil {
				return err
			}
		}
		return err
	case blockStream:
		for len(f.rest) > 0 {
			v, err := f.value(entryDepth)
			if err == nil {
				err = j.storedEntry(v)
			}
			if err != nil {
				return err
			}
		}
		return nil
	case blockVector:
		if depth > 2 || len(b)%12 != 8 {
			return errors.New("the list of its history's parts is damaged")
		}
		want := uint64(j.entries) + binary.BigEndian.Uint64(b)
		for b = b[8:]; len(b) > 0; b = b[12:] {
			if err := s.part(j, int32(binary.BigEndian.Uint32(b[8:])), depth+1); err != nil {
				return err
			}
		}
		if uint64(j.entries) != want {
			return fmt.Errorf("the parts of its history have %d entries, expected %d", j.entries, want)
		}
		return nil
	}
	return fmt.Errorf("a part of its history is in a block of unsupported type %d", kind)
}

func (j *jepsen) storedEntry(v value) error {
	line := j.entries + 1
	if line > maxLine {
		return fmt.Errorf("it has more than %d entries", maxLine)
	}
	if v.kind != dict {
		return &entryError{j.errorAt(line, "a history entry must be a map, not %s", v)}
	}
	if err := j.entry(v, line); err != nil {
		return &entryError{err}
	}
	j.entries++
	return nil
}
