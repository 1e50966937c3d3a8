package history

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/saved"
)

// fill gives every field below v a value, and in half of the cases none.
func fill(v reflect.Value, r *rand.Rand) {
	switch v.Kind() {
	case reflect.Pointer:
		if r.IntN(2) == 0 {
			v.Set(reflect.New(v.Type().Elem()))
			fill(v.Elem(), r)
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			fill(field, r)
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), r.IntN(3), 3))
		for i := range v.Len() {
			fill(v.Index(i), r)
		}
	case reflect.String:
		texts := []string{"", "", "c1->n2", `"\`, "a\nb", "é", "\x7f", "\xff", "<&>", "\u2028", "ERR it's {no, good}"}
		v.SetString(texts[r.IntN(len(texts))])
	case reflect.Int, reflect.Int64:
		v.SetInt([]int64{0, 0, -1, 7, 1 << 62}[r.IntN(5)])
	case reflect.Uint64:
		v.SetUint([]uint64{0, 1 << 63}[r.IntN(2)])
	case reflect.Float64:
		v.SetFloat([]float64{0, -0.3, 1e-9}[r.IntN(3)])
	case reflect.Bool:
		v.SetBool(r.IntN(2) == 0)
	default:
		panic("an event has a field of a kind that appendEvent does not know: " + v.Kind().String())
	}
}

// TestLinesAreJSON compares the hand-written encoder with encoding/json on every field of an event, so
// it fails if the encoder omits a new field.
func TestLinesAreJSON(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 20_000 {
		var e Event
		fill(reflect.ValueOf(&e).Elem(), r)
		want, err := encodeLine(e)
		if err != nil {
			t.Fatal(err)
		}
		if got := e.String() + "\n"; got != string(want) {
			t.Fatalf("got  %swant %s", got, want)
		}
	}
}

// TestSavedByOtherPrograms: a history is the same however it was saved.
func TestSavedByOtherPrograms(t *testing.T) {
	var b bytes.Buffer
	if err := WriteAll(&b, sample()); err != nil {
		t.Fatal(err)
	}
	for way, file := range saved.Variants(b.String()) {
		h, err := ReadAll(bytes.NewReader(file))
		if err != nil || h.SHA256() != sample().SHA256() {
			t.Errorf("%s: %v", way, err)
		}
	}
}
