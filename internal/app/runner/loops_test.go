package runner_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func printPythonTrace(c *runner.Client) {
	dir, _ := os.Getwd()
	c.PrintError("Traceback (most recent call last):")
	c.PrintError(`  File "` + dir + `/main.py", line 54, in <module>`)
	c.PrintError("    consume()")
	c.PrintError(`  File "` + dir + `/shop/jobs.py", line 22, in consume`)
	c.PrintError("    service.add(order)")
	c.PrintError(`  File "` + dir + `/.venv/lib/python3.11/site-packages/redis/client.py", line 9, in add`)
	c.PrintError("AttributeError: no attribute 'add'")
}

// busyLocks reports that every worker is in a critical section.
type busyLocks struct{ noLocks }

func (busyLocks) CanStop(*trace.Trace, int, time.Duration) bool { return false }

func TestALoopOfErrorsEndsEarlyOnlyIfNothingCanEndIt(t *testing.T) {
	const rounds = 1200 // two reviews, and far from the limit
	for name, c := range map[string]struct {
		plan  string
		locks runner.Locks
		// before runs once, and key returns the key of a round's request.
		before  func(context.Context, runner.Env)
		key     func(round int) string
		isEnded bool
	}{
		"without end":           {plan: "0s/1h", isEnded: true},
		"until the stop":        {plan: "0s/1m"},
		"until a start":         {plan: "0s,1m/1h"},
		"until a crash":         {plan: "0s/1h/w1/crash/1m/0s"},
		"beside a holder":       {plan: "0s,0s/1h", locks: busyLocks{}},
		"through a list of IDs": {plan: "0s/1h", key: func(round int) string { return fmt.Sprint("order:", round) }},
		"until a key expires": {
			plan:   "0s/1h",
			before: func(ctx context.Context, env runner.Env) { env.Redis.Set(ctx, "lock", 1, time.Minute) },
		},
	} {
		app := runner.App{Redact: func(text string) string { return text }}
		app.Worker = actor(func(ctx context.Context, env runner.Env, client *runner.Client) {
			if env.Worker > 1 {
				time.Sleep(time.Minute)
				return
			}
			if c.before != nil {
				c.before(ctx, env)
			}
			for round := 0; round < rounds && !client.Ended(); round++ {
				key := "order"
				if c.key != nil {
					key = c.key(round)
				}
				env.Redis.Get(ctx, key)
				printPythonTrace(client)
				time.Sleep(20 * time.Millisecond)
			}
		})
		p, err := plan.Parse(c.plan)
		if err != nil {
			t.Fatal(err)
		}
		if c.locks == nil {
			c.locks = noLocks{}
		}
		got := app.Run(p, runner.Setting{Context: context.Background(), Locks: c.locks, Fresh: true})
		const want = "w1 repeats the line AttributeError: no attribute 'add' (shop/jobs.py:22): 1000 times"
		if strings.HasPrefix(got.Unknown, want) != c.isEnded || (got.Unknown != "") != c.isEnded {
			t.Errorf("%s: got %q", name, got.Unknown)
		}
	}
}

func TestTheLimitOfEventsNamesALoopOnlyIfThereIsOne(t *testing.T) {
	for want, line := range map[string]func(int) string{
		"w1 repeats the line waiting: 50000 times": func(int) string { return "waiting" },
		"give them less work":                      func(i int) string { return fmt.Sprint("sent order ", i) },
	} {
		app := runner.App{Redact: func(text string) string { return text }}
		app.Worker = actor(func(_ context.Context, _ runner.Env, c *runner.Client) {
			for i := 0; !c.Ended(); i++ {
				c.Print(line(i))
			}
		})
		p := plan.Plan{Starts: []time.Duration{0}, Stop: time.Minute}
		got := app.Run(p, runner.Setting{Context: context.Background(), Locks: noLocks{}, Fresh: true})
		if !strings.Contains(got.Unknown, want) {
			t.Errorf("got %q, want %q", got.Unknown, want)
		}
	}
}

func TestAnExceptionHasTheInnermostLineOfTheUsersCode(t *testing.T) {
	got := runAlone(t, func(_ context.Context, _ runner.Env, c *runner.Client) {
		printPythonTrace(c)
		for _, line := range []string{
			"TypeError: order is undefined",
			"    at next (/srv/node_modules/express/lib/route.js:149:13)",
			"    at file:///srv/shop.mjs:12:5",
			"java.lang.IllegalStateException: sold out",
			"\tat java.base/java.util.Optional.orElseThrow(Optional.java:403)",
			"\tat com.example.Sale.order(Sale.java:31) ~[classes!/:1.0]",
			"KeyError: 7",
		} {
			c.PrintError(line)
		}
	})
	var lines []string
	for _, e := range got.Events {
		if e.IsError() {
			lines = append(lines, e.Thrown)
		}
	}
	equal(t, "lines", strings.Join(lines, ","), "shop/jobs.py:22,shop.mjs:12,Sale.java:31,")
}

func TestAResponseHasTheStartOfItsBodyWithoutSecrets(t *testing.T) {
	for want, parts := range map[string][]string{
		`{"error": "wrong key ***"}`:    {"{\"error\":\n  \"wrong key " + password[:3], password[3:] + `"}`},
		"Not Found No such order.":      {"<html><title>Not Found</title><style>p {}</style><p>No such order."},
		strings.Repeat("x", 158) + "..": {strings.Repeat("x", 10_000)},
		"(a body that is not text)":     {"\x1f\x8b\x08\x00"},
		"":                              nil,
	} {
		handler := runner.Serve(func(context.Context, runner.Env) (http.Handler, error) {
			return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				for _, part := range parts {
					fmt.Fprint(w, part)
					w.(http.Flusher).Flush()
				}
			}), nil
		})
		request := runner.Func(func(_ context.Context, env runner.Env) error {
			response, err := env.HTTP.Get("http://shop/orders")
			if err != nil {
				return err
			}
			time.Sleep(time.Second)
			return response.Body.Close()
		})
		got := execute(t, runner.App{Worker: handler, Requests: []runner.Actor{request}}, "0s/1m", noLocks{})
		response := got.Find(func(e *trace.Event) bool { return e.Kind == trace.Response })
		equal(t, "the body", got.Events[response].Body, want)
	}
}
