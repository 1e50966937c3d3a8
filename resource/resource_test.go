//go:build !small

package resource

import (
	"fmt"
	"os"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

func TestMain(m *testing.M) {
	code := m.Run()
	if err := storetest.Stop(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}
