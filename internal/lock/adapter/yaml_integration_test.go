//go:build integration

package adapter

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/yamltest"
)

func TestPathologicalYAMLIsCheap(t *testing.T) {
	for _, key := range []string{"command", "env", "fair"} {
		yamltest.Refuses(t, key, func(data []byte) error {
			var f File
			if err := f.decode(data); err != nil {
				return err
			}
			f.Command = nil // a long list of words is a valid command
			return f.check()
		})
	}
}
