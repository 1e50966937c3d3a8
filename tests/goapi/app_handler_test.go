package goapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/bsm/redislock"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/tests/internal/selfexec"
)

// tickets is a service that responds at once, and then draws a number under a lock.
type tickets struct {
	// tokenPerReplica is a bug that needs two requests at one replica: redislock admits its own token.
	tokenPerReplica bool
}

func (s tickets) handler(ctx context.Context, env holdfast.AppEnv) (http.Handler, error) {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /tickets/{order}", func(w http.ResponseWriter, r *http.Request) {
		token := "order" + r.PathValue("order")
		if s.tokenPerReplica {
			token = fmt.Sprint("replica", env.Worker)
		}
		go drawTicket(ctx, env, token, r.PathValue("order"))
		w.WriteHeader(http.StatusAccepted)
	})
	return mux, nil
}

func drawTicket(ctx context.Context, env holdfast.AppEnv, token, order string) {
	time.Sleep(2 * time.Second)
	lock, err := redislock.Obtain(ctx, env.Redis, "lock", 5*time.Second, &redislock.Options{Token: token})
	if err != nil {
		return
	}
	defer lock.Release(ctx)
	if n, err := env.Redis.HLen(ctx, "tickets").Result(); err == nil {
		time.Sleep(100 * time.Millisecond)
		env.Redis.HSet(ctx, "tickets", order, n)
	}
}

func post(path string) []func(context.Context, holdfast.AppEnv) error {
	return []func(context.Context, holdfast.AppEnv) error{func(_ context.Context, env holdfast.AppEnv) error {
		response, err := env.HTTP.Post(fmt.Sprint("http://service", path, env.Worker), "", nil)
		if err != nil {
			return err
		}
		return response.Body.Close()
	}}
}

func ticketsDiffer(ctx context.Context, env holdfast.AppEnv) error {
	numbers, err := env.Redis.HVals(ctx, "tickets").Result()
	seen := map[string]bool{}
	for _, n := range numbers {
		if seen[n] {
			return fmt.Errorf("ticket %s was drawn twice", n)
		}
		seen[n] = true
	}
	return err
}

// failingServices change the sound service, and list what the failed test must print.
var failingServices = map[string]struct {
	change func(*holdfast.App)
	want   []string
}{
	"token per replica": {
		func(a *holdfast.App) { a.Handler = tickets{tokenPerReplica: true}.handler },
		[]string{"1 bug", "w2 receives POST /tickets/2", "w1 HSET tickets 1 0", "w2 HSET tickets 2 0", "ticket 0 was drawn twice"},
	},
	"wrong path":  {func(a *holdfast.App) { a.Requests = post("/typo/") }, []string{"UNKNOWN", "responds 404"}},
	"no requests": {func(a *holdfast.App) { a.Requests = nil }, []string{"must be set together"}},
	"no start": {func(a *holdfast.App) {
		a.Handler = func(context.Context, holdfast.AppEnv) (http.Handler, error) { return nil, errors.New("no settings") }
	}, []string{"before it got a request: no settings"}},
	"panic": {func(a *holdfast.App) {
		a.Handler = func(context.Context, holdfast.AppEnv) (http.Handler, error) {
			return http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("no route") }), nil
		}
	}, []string{"panic: no route"}},
	"unnamed server": {func(a *holdfast.App) {
		a.Setup = func(ctx context.Context, env holdfast.AppEnv) error {
			_, err := env.Dial(ctx, "tcp", os.Getenv(serverVariable))
			return err
		}
	}, []string{"UNKNOWN", "name it with App.Real"}},
	"server that is never dialed": {func(a *holdfast.App) { a.Real = []string{"http://" + os.Getenv(serverVariable)} }, []string{"App.Real"}},
}

const serverVariable = "HOLDFAST_TEST_SERVER"

func TestHandler(t *testing.T) {
	a := holdfast.App{Handler: tickets{}.handler, Requests: post("/tickets/"), Invariant: ticketsDiffer}
	if name := os.Getenv(brokenVariable); name != "" {
		failingServices[name].change(&a)
	}
	holdfast.Check(t, a)
}

func TestHandlerFails(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	for name, service := range failingServices {
		t.Run(name, func(t *testing.T) {
			env := []string{brokenVariable + "=" + name, serverVariable + "=" + server.Listener.Addr().String()}
			result := selfexec.Run(t, "", env, "-test.run=^TestHandler$")
			t.Log(result.Output())
			words := strings.Join(strings.Fields(result.Output()), " ")
			for _, want := range append(service.want, "--- FAIL: TestHandler") {
				if !strings.Contains(words, want) {
					t.Errorf("%q is missing", want)
				}
			}
		})
	}
}
