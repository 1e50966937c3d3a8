package runner_test

import (
	"context"
	"net/http"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// The race detector sees the replicas, their loopback connections and a shared replica's sequencer here.
func TestEachRequestOfAServiceIsAWorker(t *testing.T) {
	handler := runner.Serve(func(_ context.Context, env runner.Env) (http.Handler, error) {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			env.Redis.Incr(r.Context(), "orders")
			w.WriteHeader(http.StatusCreated)
		}), nil
	})
	request := runner.Func(func(_ context.Context, env runner.Env) error {
		response, err := env.HTTP.Get("http://shop/orders")
		if err != nil {
			return err
		}
		return response.Body.Close()
	})
	service := runner.App{Worker: handler, Requests: []runner.Actor{request}}
	for _, planText := range []string{"0s,0s/1m", "0s+0s/1m", "0s+1ms/1m/w1/slow-call/1/100ms"} {
		var writes, responses [3]int
		for _, e := range execute(t, service, planText, noLocks{}).Events {
			if e.Does(trace.Increment) {
				writes[e.Worker]++
			}
			if e.Status == http.StatusCreated {
				responses[e.Worker]++
			}
		}
		equal(t, planText+": writes by worker", writes, [3]int{0, 1, 1})
		equal(t, planText+": responses by worker", responses, [3]int{0, 1, 1})
	}
}
