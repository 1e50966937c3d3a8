//go:build !linux

package subprocess

import (
	"errors"

	"github.com/holdfast-io/holdfast/internal/app/backend"
	"github.com/holdfast-io/holdfast/internal/app/runner"
)

type guard struct{}

func newGuard([]backend.Server) *guard { return nil }

func (*Command) runInRealTime(*runner.Client) (status int, static bool, err error) {
	return 0, false, errors.New("holdfast test needs Linux")
}
