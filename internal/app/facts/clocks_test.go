package facts_test

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestClocks(t *testing.T) { textcase.Check(t, "testdata/clocks", nil) }
