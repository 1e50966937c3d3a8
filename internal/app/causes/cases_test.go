package causes_test

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestCases(t *testing.T) { textcase.Check(t, "testdata/cases", nil) }
