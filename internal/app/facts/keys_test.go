package facts_test

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestKeys(t *testing.T) { textcase.Check(t, "testdata/keys", nil) }
