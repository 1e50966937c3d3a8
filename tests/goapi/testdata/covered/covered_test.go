package covered

import (
	"os"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/basic"
)

func TestLock(t *testing.T) {
	holdfast.TestWith(t, holdfast.Config{
		Scenarios: []string{"node-refuses"}, Seeds: 1,
		New: func(env holdfast.Env) (holdfast.Lock, error) {
			inner, err := basic.New(env)
			return lock{inner, os.Getenv("HOLDFAST_TEST_OTHER_SERVER")}, err
		},
	})
}
