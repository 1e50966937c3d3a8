package risk

import (
	"context"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/risk/model"
)

// Yearly returns how many times a year each harm occurs with a lock in the deployment of the bounds. The inputs
// come from [Setting.Load], and supply the rates; see [model.Question.Within]. The estimates count single faults.
// An error says why there is no estimate.
func (s *Study) Yearly(
	ctx context.Context, inputs model.Question, lock string, b bounds.Bounds,
) (map[bounds.Harm]model.Estimate, error) {
	spec, err := s.Executor.Lock(lock)
	if err != nil {
		return nil, err
	}
	inputs.Lock = lock
	m, end := s.withWorkers()
	defer end()
	a, err := m.Conclusive(ctx, inputs.Within(b, spec))
	if err != nil {
		return nil, err
	}
	return map[bounds.Harm]model.Estimate{bounds.TwoHolders: a.TwoHolders, bounds.LostUpdate: a.LostWrite}, nil
}
