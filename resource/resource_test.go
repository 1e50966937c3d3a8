//go:build !small

package resource

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

func TestMain(m *testing.M) {
	storetest.Main(m)
}
