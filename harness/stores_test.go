package harness

import (
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/resource/value"
)

// The error names the store's address and the reason.
func TestCheckStore(t *testing.T) {
	for _, text := range []string{"", "sqlite"} {
		p, err := value.ParsePlace(text)
		if err != nil {
			t.Fatal(err)
		}
		if err := CheckStore(t.Context(), p); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ln.Close()
	p, err := value.ParsePlace("redis://" + ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	if err := CheckStore(t.Context(), p); !errors.Is(err, value.ErrStore) || !strings.Contains(err.Error(), ln.Addr().String()+": connect: ") {
		t.Errorf("nobody is there: %v", err)
	}
}
