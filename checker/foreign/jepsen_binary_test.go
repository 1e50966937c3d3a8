package foreign

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/damaged"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

// writer writes Fressian as its own library does.
type writer struct {
	b           []byte
	known, tags map[string]int
}

func (w *writer) int(n int64) {
	used := 65 - bits.LeadingZeros64(uint64(n^(n>>63))) // with the sign
	for i, p := range packed {
		room := []int{7, 13, 20, 26, 34, 42, 50}[i]
		if used > room || i == 0 && n < 0 {
			continue
		}
		w.b = append(w.b, byte(p.zero+n>>(8*p.more)))
		for k := p.more - 1; k >= 0; k-- {
			w.b = append(w.b, byte(n>>(8*k)))
		}
		return
	}
	w.b = binary.BigEndian.AppendUint64(append(w.b, codeInt), uint64(n))
}

func (w *writer) tag(name string, fields int) {
	if i, ok := w.tags[name]; ok {
		if i < tagTo-tagFrom {
			w.b = append(w.b, tagFrom+byte(i))
			return
		}
		w.b = append(w.b, codeTag)
		w.int(int64(i))
		return
	}
	w.tags[name] = len(w.tags)
	w.b = append(w.b, codeNewTag)
	w.text(name)
	w.int(int64(fields))
}

func (w *writer) text(s string) {
	for len(s) > 50 { // the library does so from 65,536 bytes on
		w.b = append(w.b, codeTextPart)
		w.int(40)
		w.b, s = append(w.b, s[:40]...), s[40:]
	}
	if len(s) < textTo-textFrom {
		w.b = append(w.b, textFrom+byte(len(s)))
	} else {
		w.b = append(w.b, codeText)
		w.int(int64(len(s)))
	}
	w.b = append(w.b, s...)
}

// once writes a value that will come again, and the next time its number only.
func (w *writer) once(v value) {
	key := fmt.Sprint(v.kind, v)
	i, ok := w.known[key]
	switch {
	case v.kind == none || v.kind == booleanKind || v.kind == integerKind && v.n > -4096 && v.n < 4096:
		w.value(v)
	case !ok:
		w.known[key] = len(w.known)
		w.b = append(w.b, codeKnow)
		w.value(v)
	case i < knownTo-knownFrom:
		w.b = append(w.b, knownFrom+byte(i))
	default:
		w.b = append(w.b, codeKnown)
		w.int(int64(i))
	}
}

func (w *writer) value(v value) {
	switch v.kind {
	case none:
		w.b = append(w.b, codeNil)
	case booleanKind:
		w.b = append(w.b, codeFalse-byte(v.n))
	case integerKind:
		w.int(v.n)
	case text:
		w.text(v.text)
	case keyword, symbol:
		w.b = append(w.b, map[kind]byte{keyword: codeKeyword, symbol: codeSymbol}[v.kind])
		w.once(value{})
		w.once(value{kind: text, text: v.text})
	case list:
		w.list(v.items)
	case dict:
		w.b = append(w.b, codeMap)
		w.list(v.items)
	default: // a number, a letter: something that nobody looks into
		w.tag("ratio", 2)
		w.int(1)
		w.b = binary.BigEndian.AppendUint64(append(w.b, codeDouble), 1<<62)
	}
}

func (w *writer) list(items []value) {
	switch {
	case len(items)%3 == 2:
		w.b = append(w.b, codeClosedList)
		defer func() { w.b = append(w.b, codeEnd) }()
	case len(items) < listTo-listFrom:
		w.b = append(w.b, listFrom+byte(len(items)))
	default:
		w.b = append(w.b, codeList)
		w.int(int64(len(items)))
	}
	for _, item := range items {
		w.value(item)
	}
}

// op writes an entry as Jepsen's own record.
func (w *writer) op(v value) {
	w.tag("jepsen.history.Op", len(opFields)+1)
	rest := value{kind: dict}
	for i := 0; i < len(v.items); i += 2 {
		if !slices.Contains(opFields, v.items[i].text) {
			rest.items = append(rest.items, v.items[i], v.items[i+1])
		}
	}
	for _, name := range opFields {
		field, _ := v.get(name)
		if name == "type" || name == "f" {
			w.once(field)
		} else {
			w.value(field)
		}
	}
	w.value(rest)
}

func newWriter() *writer { return &writer{known: map[string]int{}, tags: map[string]int{}} }

// testFile builds a test.jepsen file.
type testFile struct {
	b      []byte
	blocks []int64
}

func (f *testFile) block(kind uint16, data []byte) int32 {
	head := binary.BigEndian.AppendUint64(nil, uint64(headSize+len(data)))
	head = append(binary.BigEndian.AppendUint16(append(head, 0, 0, 0, 0), kind), make([]byte, 14)...)
	sum := crc32.Update(crc32.ChecksumIEEE(data), crc32.IEEETable, head)
	binary.BigEndian.PutUint32(head[crcAt:], sum)
	f.blocks = append(f.blocks, int64(len(f.b)))
	f.b = append(append(f.b, head...), data...)
	return int32(len(f.blocks))
}

// storedTest returns a test.jepsen with the entries in chunks of each. If each is 0 they are one list
// of maps, as when Jepsen rewrites a test.
func storedTest(entries []value, each int) []byte {
	f := &testFile{b: make([]byte, len(magic)+12)}
	copy(f.b, magic+"\x00\x00\x00\x01")
	history := int32(0)
	if each == 0 {
		w := newWriter()
		w.list(entries)
		history = f.block(blockValue, w.b)
	} else {
		parts, at := binary.BigEndian.AppendUint64(nil, uint64(len(entries))), 0
		for part := range slices.Chunk(entries, each) {
			w := newWriter()
			for _, v := range part {
				w.op(v)
			}
			parts = binary.BigEndian.AppendUint64(parts, uint64(at))
			parts = binary.BigEndian.AppendUint32(parts, uint32(f.block(blockStream, w.b)))
			at += len(part)
		}
		history = f.block(blockVector, parts)
	}
	w := newWriter()
	w.b = append(w.b, codeMap, listFrom+6)
	for _, name := range []string{"name", "nodes", "history"} {
		w.value(value{kind: keyword, text: name})
		if name == "history" {
			w.tag("block-ref", 1)
			w.int(int64(history))
		} else {
			w.value(value{kind: list, items: []value{{kind: text, text: strings.Repeat("n", 200)}, {kind: number}}})
		}
	}
	root := f.block(blockValue, w.b)
	index := binary.BigEndian.AppendUint32(nil, uint32(root))
	for i, at := range f.blocks {
		index = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(index, uint32(i+1)), uint64(at))
	}
	binary.BigEndian.PutUint64(f.b[len(magic)+4:], uint64(len(f.b)))
	f.block(blockIndex, index)
	return f.b
}

// someHistory is a random one with all that a reader meets, an entry a line.
func someHistory(r *rand.Rand) string {
	var b strings.Builder
	pick := func(words ...string) string { return words[r.IntN(len(words))] }
	at, process := int64(r.IntN(1000)), 0
	for range 1 + r.IntN(60) {
		at += r.Int64N(1 << (1 + r.IntN(50)))
		if r.IntN(4) == 0 {
			b.WriteString(entry(":nemesis", "info", pick("start-partition", "stop-partition", "kill", "start", "bump-clock"), pick("nil", ":all", `{"n1" 500}`, "[1 [2 3] {}]"), at))
			continue
		}
		f, value := pick("acquire", "release", "lock"), pick("nil", "5", "4611686018427387904", `{:lock "x" :fence 7}`)
		if f == "release" {
			value = "nil"
		}
		lock := strings.Contains(value, "lock")
		b.WriteString(fmt.Sprintf("{:process %d, :type :invoke, :f :%s, :value nil, :time %d, :error [:a \"%s\" 2.5 \\a -70000 true]}\n", process, f, at, strings.Repeat("\u00e9\U0001f512", r.IntN(40))))
		kind := pick("ok", "fail", "info")
		if lock {
			kind = "fail" // a history in which some acquires name their lock is refused
		}
		b.WriteString(entry(process, kind, f, value, at+int64(r.IntN(5))))
		process++
	}
	return b.String() + entry(process, "invoke", "acquire", "nil", at+9)
}

func valuesOf(t testing.TB, text string) []value {
	t.Helper()
	var out []value
	for line := range strings.Lines(text) {
		v, err := edn{newSource(strings.NewReader(line))}.value(entryDepth + 1)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, v)
	}
	return out
}

// TestStoredTestsAreRefused: with the line of the entry, or with what to do.
func TestStoredTestsAreRefused(t *testing.T) {
	file := storedTest(valuesOf(t, many(40)), 9)
	change := func(at int, b ...byte) []byte { return slices.Replace(slices.Clone(file), at, at+len(b), b...) }
	for name, stored := range map[string][]byte{
		"another version": change(len(magic), 0, 0, 0, 9),
		"no index":        change(len(magic)+4, make([]byte, 8)...),
		"a changed byte":  change(len(magic)+12+headSize+30, 1),
		"cut off":         file[:len(file)-5],
		"only the head":   file[:8],
		"no entry":        storedTest([]value{{kind: integerKind}}, 0),
		"no lock":         storedTest(valuesOf(t, many(2)+entry(9, "invoke", "cas", "nil", 99)), 5),
	} {
		h, err := Read(bytes.NewReader(stored), Jepsen)
		if h != nil || err == nil || !strings.HasPrefix(err.Error(), "line ") {
			t.Fatalf("%s: got %v, want an error with a line", name, err)
		}
		golden.Wording(t, err.Error(), name)
	}
}

// The elements of a Bifurcan collection are not taken for the values that follow it.
func TestBifurcanCollections(t *testing.T) {
	for name, values := range map[string]int{"List": 3, "Set": 3, "Map": 6, "IntMap": 6, "SortedMap": 6} {
		w := newWriter()
		w.tag("io.lacuna.bifurcan."+name, 1)
		w.int(3)
		for i := range values {
			w.int(int64(i))
		}
		f := fressian{rest: w.b, words: map[string]string{}}
		if _, err := f.value(0); err != nil || len(f.rest) > 0 {
			t.Errorf("%s: %d bytes are left (%v)", name, len(f.rest), err)
		}
	}
}

func FuzzStored(f *testing.F) {
	r := rand.New(rand.NewPCG(1, 2))
	damaged.Seeds(f, 1000, string(storedTest(nil, 0)), string(storedTest(valuesOf(f, someHistory(r)), 0)), string(storedTest(valuesOf(f, someHistory(r)), 3)))
	f.Fuzz(func(t *testing.T, b []byte) { readAndJudge(t, b, Jepsen) })
}

// FuzzFressian reads values without the checksums that keep changed ones out.
func FuzzFressian(f *testing.F) {
	w := newWriter()
	for _, v := range valuesOf(f, someHistory(rand.New(rand.NewPCG(1, 3)))) {
		w.op(v)
	}
	damaged.Seeds(f, 3000, string(w.b))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := &fressian{rest: b}
		for len(r.rest) > 0 {
			before := len(r.rest)
			if _, err := r.value(entryDepth); err != nil {
				return
			}
			if len(r.rest) >= before {
				t.Fatalf("%q: nothing was read", b)
			}
		}
	})
}
