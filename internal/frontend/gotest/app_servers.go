package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"runtime"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/app/backend"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/system/offline"
)

// appServers are the real servers of an application.
type appServers struct {
	urls    []string
	servers []backend.Server
	// named maps the IP addresses of servers to the addresses in their URLs, because pgx resolves
	// a host before it dials.
	named   map[string]string
	monitor backend.SQLMonitor
	network *backend.Network // of the latest run
	// dialed is true once a worker has used [runner.Env.Dial], and dialedRedis once it has used a client of Redis.
	dialed, dialedRedis atomic.Bool
	// started counts the workers of the latest run.
	started atomic.Int32
	// refused is the address of the first dial that was stopped, or nil.
	refused atomic.Pointer[string]
	// blocked receives a value if the filter has stopped a dial.
	blocked chan struct{}
}

func newAppServers(ctx context.Context, urls []string) (*appServers, error) {
	s := &appServers{urls: urls, named: map[string]string{}, blocked: make(chan struct{}, 1)}
	for _, url := range urls {
		if err := s.add(ctx, url); err != nil {
			return nil, fmt.Errorf("App.Real: %w", err)
		}
	}
	return s, nil
}

func (s *appServers) add(ctx context.Context, url string) error {
	if runtime.GOOS != "linux" {
		return errors.New("real servers need Linux; run this test in a container")
	}
	server, err := backend.Parse(url)
	if err != nil {
		return err
	}
	if err := backend.CheckDriver(server); err != nil {
		return err
	}
	host, port, _ := net.SplitHostPort(server.Address) // Parse has joined them
	// This also makes the resolver create its channels outside any simulation.
	ips, err := net.DefaultResolver.LookupHost(ctx, host)
	for _, ip := range ips {
		s.named[net.JoinHostPort(ip, port)] = server.Address
	}
	s.servers = append(s.servers, server)
	return err
}

// watch returns a worker that notes its connections through [runner.Env].
func (s *appServers) watch(worker runner.Func) runner.Func {
	return func(ctx context.Context, env runner.Env) error {
		watcher, options := dialWatcher{&s.dialedRedis}, env.Options
		env.Dial = dialWatcher{&s.dialed}.DialHook(env.Dial)
		env.Redis.AddHook(watcher)
		env.Options = func() *redis.Options {
			o := options()
			o.Dialer = watcher.DialHook(o.Dialer)
			return o
		}
		return worker(ctx, env)
	}
}

// dialWatcher is a [redis.Hook] that notes a dial.
type dialWatcher struct{ dialed *atomic.Bool }

func (w dialWatcher) DialHook(dial redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		w.dialed.Store(true)
		return dial(ctx, network, address)
	}
}

func (dialWatcher) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

func (dialWatcher) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

// count returns a worker or a request that counts its starts.
func (s *appServers) count(f runner.Func) runner.Func {
	return func(ctx context.Context, env runner.Env) error {
		s.started.Add(1)
		return f(ctx, env)
	}
}

// checkReached returns an error if no filter has ruled out real connections, and the workers have reached no server
// through holdfast. It waits for a run of several workers, because the number of a worker may decide what it does.
func (s *appServers) checkReached() error {
	if offline.IsEnforced() || s.started.Load() < 2 || s.dialed.Load() || s.dialedRedis.Load() {
		return nil
	}
	return errors.New("UNKNOWN: no worker has reached the simulated Redis or a server of App.Real. The search has " +
		"stopped, because a client of their own may write to a real server. " + connectionAdvice)
}

// checkDialed returns an error if the workers may have bypassed the simulation.
func (s *appServers) checkDialed() error {
	if len(s.servers) == 0 || s.dialed.Load() {
		return nil
	}
	return errors.New("UNKNOWN: no worker connected through AppEnv.Dial, so requests to App.Real got no faults. Make it the dial function of your driver")
}

// connect returns the network of the next run. Each has its own, because a run that was abandoned
// keeps its goroutines, and its connections would keep their locks.
func (s *appServers) connect(ctx context.Context) appNetwork {
	s.disconnect()
	s.started.Store(0)
	s.network = backend.NewNetwork(ctx, s.servers, s.monitor.Waits)
	return appNetwork{s.network, s.named}
}

func (s *appServers) disconnect() {
	if s.network != nil {
		s.network.Close()
	}
}

func (s *appServers) close() error {
	s.disconnect()
	return errors.Join(s.monitor.Close(), backend.RestoreDefinitions(s.urls))
}

// appNetwork also knows the servers by their IP addresses.
type appNetwork struct {
	*backend.Network
	named map[string]string
}

func (n appNetwork) Dial(address string) (net.Conn, string, error) {
	return n.Network.Dial(cmp.Or(n.named[address], address))
}
