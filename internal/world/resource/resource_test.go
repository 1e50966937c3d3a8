//go:build !small

package resource

import (
	"os"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

func TestMain(m *testing.M) {
	os.Exit(storetest.Run(m))
}
