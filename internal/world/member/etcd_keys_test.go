package member

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"
)

func dataFrame(message []byte) []byte {
	prefix := binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message)))
	return appendFrame(nil, frameData, 0, 1, append(prefix, message...))
}

// twoEvents is a WatchResponse: the key a is put with the lease 7 at revision 2, and b is deleted at revision 3.
const twoEvents = "\x5a\x0c\x12\x0a\x0a\x01a\x18\x02\x2a\x01v\x30\x07" + "\x5a\x09\x08\x01\x12\x05\x0a\x01b\x18\x03"

func TestWatchDecodesPiecesOfAnySize(t *testing.T) {
	want := []Change{{Revision: 2, Key: "a", Value: "v", Lease: 7}, {Revision: 3, Key: "b", IsDeleted: true}}
	for _, size := range []int{1, 7, 100} {
		var w Watch
		var got []Change
		for piece := range slices.Chunk(dataFrame([]byte(twoEvents)), size) {
			changes, err := w.Decode(piece)
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, changes...)
		}
		if !slices.Equal(got, want) {
			t.Errorf("pieces of %d bytes give %+v", size, got)
		}
	}
}

func TestWatchReportsItsEnd(t *testing.T) {
	for name, answer := range map[string][]byte{
		"canceled":  dataFrame([]byte("\x20\x01")),
		"malformed": dataFrame([]byte("\x5a\x7f")),
		"trailers":  appendFrame(nil, frameHeaders, endStream, 1, nil),
		"reset":     appendFrame(nil, frameReset, 0, 1, nil),
	} {
		if _, err := new(Watch).Decode(answer); err == nil {
			t.Errorf("%s is no error", name)
		}
	}
}

func TestSignatureIsOnlyInTheRequestOfItsPut(t *testing.T) {
	const long = 1 << 40
	for _, c := range []struct {
		change     Change
		put, other string
	}{
		{Change{Key: "a", Value: "v"}, "\x0a\x01a\x12\x01v", "\x0a\x01a\x12\x01w"},
		{Change{Key: "a", Lease: 7}, "\x0a\x01a\x18\x07", "\x0a\x01b\x18\x07"},
		{Change{Key: "a/1", Lease: long}, "\x0a\x01a\x10\x80\x80\x80\x80\x80\x20", "\x0a\x03a/1"},
	} {
		signature := c.change.Signature()
		if !bytes.Contains([]byte(c.put), signature) || bytes.Contains([]byte(c.other), signature) {
			t.Errorf("%+v has the signature %q", c.change, signature)
		}
	}
}

func TestHasLease(t *testing.T) {
	answer := appendFrame(dataFrame([]byte("\x12\x02\x08\x05\x12\x02\x08\x07")), frameHeaders, endStream, 1, nil)
	for id, want := range map[uint64]bool{5: true, 6: false, 7: true} {
		if got, err := HasLease(answering(string(answer)), id); got != want || err != nil {
			t.Errorf("lease %d: %v, %v", id, got, err)
		}
	}
}
