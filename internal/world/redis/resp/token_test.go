package resp

import "testing"

var wholeValues = []string{
	"+OK\r\n", ":1\r\n", "$-1\r\n", "*-1\r\n", "$4\r\na\r\nb\r\n", "*2\r\n:1\r\n*0\r\n", "%1\r\n+k\r\n+v\r\n", "|1\r\n+k\r\n+v\r\n:1\r\n",
}

func TestLen(t *testing.T) {
	for _, value := range wholeValues {
		if got := Len([]byte(value + "+next\r\n")); got != len(value) {
			t.Errorf("Len of %q is %d, want %d", value, got, len(value))
		}
		for n := range len(value) {
			if got := Len([]byte(value[:n])); got != 0 {
				t.Errorf("Len of the incomplete %q is %d", value[:n], got)
			}
		}
	}
	for _, other := range []string{"PING", "\r\n", "$x\r\n", "X1\r\n:1\r\n", "*2\r\n:1\r\nx"} {
		if got := Len([]byte(other)); got != -1 {
			t.Errorf("Len of %q is %d, want -1", other, got)
		}
	}
}

func FuzzLen(f *testing.F) {
	for _, value := range wholeValues {
		f.Add([]byte(value))
	}
	f.Add([]byte("$9223372036854775807\r\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		n := Len(b)
		if n < -1 || n > len(b) {
			t.Fatalf("Len of %d bytes is %d", len(b), n)
		}
		if _, rest, err := Parse(b); err == nil && n > 0 && n != len(b)-len(rest) {
			t.Errorf("Len is %d, but Parse consumed %d bytes", n, len(b)-len(rest))
		}
	})
}
