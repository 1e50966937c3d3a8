//go:build integration

package scenarios

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/yamltest"
)

// Suites and risk files go through the same decoder.
func TestPathologicalYAMLIsCheap(t *testing.T) {
	for _, key := range []string{"expect", "nemesis"} {
		yamltest.Refuses(t, key, func(data []byte) error {
			_, err := Parse("f.yaml", append([]byte("name: x\nabout: y\n"), data...))
			return err
		})
	}
}
