// Worker is a generated program for holdfast test. Its usage is:
//
//	worker run|migrate|setup|check|request|accompany SPEC
package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"strconv"
	"syscall"

	"github.com/holdfast-io/holdfast/tests/internal/generator/client"
	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

var errUsage = errors.New("usage, under holdfast test: worker run|migrate|setup|check|request|accompany SPEC")

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func run(args []string) error {
	worker, err := strconv.Atoi(os.Getenv("HOLDFAST_WORKER"))
	if err != nil || len(args) != 2 {
		return errUsage
	}
	action := args[0]
	spec, err := program.Parse(args[1])
	if err != nil {
		return err
	}
	ctx := context.Background()
	if action == "run" {
		var stop func()
		ctx, stop = signal.NotifyContext(ctx, syscall.SIGTERM)
		defer stop()
	}
	p := client.NewProcess(ctx, spec, worker)
	servers := client.Servers{
		DialRedis: dialRedis, Dial: new(net.Dialer).DialContext,
		DatabaseURL: os.Getenv("DATABASE_URL") + "?sslmode=disable", UsesMySQL: spec.Database == program.MySQL,
		ZoneHours: spec.ZoneHours(),
	}
	address := net.JoinHostPort("127.0.0.1", os.Getenv("PORT"))
	switch action {
	case "run":
		p.Print = func(line string) { fmt.Println(line) }
		if spec.Life == program.Service {
			return serve(ctx, &http.Server{Addr: address, Handler: servers.Handler(ctx, p)})
		}
		return servers.With(p.Run)
	case "migrate":
		return servers.With(p.Migrate)
	case "setup":
		return servers.With(p.Setup)
	case "check":
		return servers.With(p.Check)
	case "request":
		return client.Post(&http.Client{Transport: &http.Transport{}}, address)
	case "accompany":
		return servers.With(p.Accompany)
	}
	return errUsage
}

func dialRedis() (net.Conn, error) {
	server, err := url.Parse(os.Getenv("REDIS_URL"))
	if err != nil {
		return nil, err
	}
	return net.Dial("tcp", server.Host)
}

// serve runs a server until the context ends, and then lets its requests finish.
func serve(ctx context.Context, server *http.Server) error {
	done := make(chan error, 1)
	context.AfterFunc(ctx, func() { done <- server.Shutdown(context.Background()) })
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return <-done
}
