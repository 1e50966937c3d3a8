//go:build !small

package container

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"runtime"
	"sync"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
	tclog "github.com/testcontainers/testcontainers-go/log"
)

const startEngine = "start one, or run the command through scripts/with-docker.sh"

// engine is a connection to the Docker engine that testcontainers also uses to create containers. By
// default it opens another for each container, and leaks it if the container fails to start.
type engine struct {
	client.APIClient
	provider *testcontainers.DockerProvider
}

// silenceLogger runs once, because the logger is process-wide and several runs connect concurrently.
var silenceLogger = sync.OnceFunc(func() { tclog.SetDefault(tclog.NewNoopLogger()) })

// connect finds the engine as testcontainers does: DOCKER_HOST, the current
// context of the docker command, or the usual sockets.
func connect(ctx context.Context) (*engine, error) {
	if runtime.GOOS != "linux" {
		return nil, errors.New("the container world needs Linux: on other systems the Docker engine runs in a virtual machine whose networks are unreachable")
	}
	// Both settings are process-wide; testcontainers has no other kind. Its reaper container would have
	// to be pulled, and the labels replace it. Its logger prints a banner and a line per step to stderr.
	if os.Getenv("TESTCONTAINERS_RYUK_DISABLED") == "" {
		if err := os.Setenv("TESTCONTAINERS_RYUK_DISABLED", "true"); err != nil {
			return nil, fmt.Errorf("find a Docker engine: %w", err)
		}
	}
	silenceLogger()

	ctx, cancel := context.WithTimeout(ctx, bound)
	defer cancel()
	api, err := dial(ctx)
	if err != nil {
		return nil, fmt.Errorf("no Docker engine is responding: %s (%w)", startEngine, err)
	}
	return api, nil
}

// dial connects to the engine. It converts the panic that testcontainers raises when it finds no socket
// into an error.
func dial(ctx context.Context) (api *engine, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%v", r)
		}
	}()
	provider, err := testcontainers.NewDockerProvider(testcontainers.WithLogger(tclog.NewNoopLogger()))
	if err != nil {
		return nil, err
	}
	api = &engine{APIClient: provider.Client(), provider: provider}
	if _, err := api.Ping(ctx, client.PingOptions{}); err != nil {
		return nil, errors.Join(err, api.Close())
	}
	return api, nil
}

// isGone reports whether the engine did not find the requested object.
func isGone(err error) bool { return errdefs.IsNotFound(err) }

// reachable checks that the gateway of a network is an address of this machine.
func reachable(gateway netip.Addr) error {
	own, err := ownNetworks()
	if err != nil {
		return err
	}
	for _, n := range own {
		if n.Addr() == gateway {
			return nil
		}
	}
	return fmt.Errorf("the Docker engine's networks are not on this machine (no interface has %s): the container world needs a local engine "+
		"that runs as root, not rootless or in a virtual machine", gateway)
}

// ownNetworks returns this machine's addresses with their prefixes.
func ownNetworks() ([]netip.Prefix, error) {
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return nil, fmt.Errorf("list this machine's addresses: %w", err)
	}
	var out []netip.Prefix
	for _, a := range addrs {
		if n, err := netip.ParsePrefix(a.String()); err == nil {
			out = append(out, n)
		}
	}
	return out, nil
}

// subnets returns 10.77.0.0/24 to 10.77.255.0/24, except those in use on this machine. The starting
// point depends on the PID, so that concurrent processes rarely ask for the same one.
func subnets(own []netip.Prefix) []netip.Prefix {
	var out []netip.Prefix
	for i := range 256 {
		subnet := netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 77, byte(os.Getpid() + i), 0}), 24)
		free := true
		for _, n := range own {
			free = free && !n.Overlaps(subnet)
		}
		if free {
			out = append(out, subnet)
		}
	}
	return out
}

func gatewayOf(subnet netip.Prefix) netip.Addr { return subnet.Addr().Next() }
