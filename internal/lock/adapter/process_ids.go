package adapter

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/adapter/protocol"
	"github.com/holdfast-io/holdfast/internal/world/sim"
	"github.com/holdfast-io/holdfast/internal/world/virtual"
)

// Clients in containers have the same process ID, so it is no token. On one machine the IDs differ, and would hide
// that. But equal IDs for all adapters would accuse a token that adds the machine's IP address or MAC address, which
// holdfast cannot vary. So the IDs are made equal only for a lock whose token has nothing else that may differ.

// tokenIsProcessID acquires the lock in a copy of an original, and reports whether all that it stores as a token is its
// process ID. Any failure is left to the runs. An original that cannot be copied is spent afterwards.
func (f *File) tokenIsProcessID(ctx context.Context, o *virtual.Original) bool {
	if f.Store != "" || f.Topology != "" {
		return false
	}
	id := strconv.Itoa(o.ProcessID())
	var mu sync.Mutex
	var tokens []string
	config := sim.Config{
		Topology: cluster.Single, Nodes: 1, Clients: 1, Seed: 1, LockNames: []string{warmUpName},
		OnServer: func(*history.Server) {},
		Alias: func(token string) string {
			mu.Lock()
			defer mu.Unlock()
			tokens = append(tokens, token)
			return token
		},
	}
	if f.Quorum {
		config.Topology, config.Nodes = cluster.Independent, 3
	}
	err := sim.Bubble(func() { f.acquireOnce(ctx, o, config) })
	mu.Lock()
	defer mu.Unlock()
	hasMore := func(token string) bool { return !isOnlyProcessID(token, id) }
	return err == nil && len(tokens) > 0 && !slices.ContainsFunc(tokens, hasMore)
}

// acquireOnce lets a copy of an original acquire the lock in a new world. It must be called inside a bubble.
func (f *File) acquireOnce(ctx context.Context, o *virtual.Original, config sim.Config) {
	world, err := sim.New(config)
	if err != nil {
		return
	}
	defer time.Sleep(warmUpTTL) // let background goroutines exit
	defer world.Close()
	client := world.Clients()[0]
	l, nodes := f.lockOutsideRun(client), world.Endpoints(client)
	program := l.inVirtualTime(nodes, runNetwork)
	program.From, program.Seed, program.Stopped = o, 1, ctx.Err
	if l.program, err = program.Start(); err != nil {
		return
	}
	defer l.Close()
	if l.open(addressesIn(runNetwork, len(nodes))) == nil {
		ctx, cancel := context.WithTimeout(context.Background(), warmUpTTL)
		defer cancel()
		if lease, err := l.acquire(ctx, protocol.Acquire); err == nil {
			_ = lease.Release(ctx) // the lock may also use a file, which the runs would find
		}
	}
}

// lockOutsideRun returns a lock for a client of a world in which an original starts or is examined.
func (f *File) lockOutsideRun(client string) *lock {
	return f.newLock(impl.Env{Client: client, Name: f.LockName(warmUpName), TTL: warmUpTTL}, cluster.OutsideRun())
}

var (
	tokenPart = regexp.MustCompile(`\pL+|\pN+`)
	// tokenLabel matches the words that cannot be the name of a machine or of a deployment.
	tokenLabel = regexp.MustCompile(`(?i)^(pid|tid|proc|process|thread|main|mainthread|owner|lock|worker|client)$`)
)

// isOnlyProcessID reports whether a token has a process ID, and otherwise only labels, the lock's name, and the small
// numbers of a thread and a counter.
func isOnlyProcessID(token, id string) bool {
	const maxDigits, maxNumbers = 2, 2
	hasID, numbers := false, 0
	for _, part := range tokenPart.FindAllString(strings.ReplaceAll(token, warmUpName, " "), -1) {
		_, err := strconv.Atoi(part)
		switch {
		case part == id:
			hasID = true
		case err == nil && len(part) <= maxDigits:
			numbers++
		case !tokenLabel.MatchString(part):
			return false
		}
	}
	return hasID && numbers <= maxNumbers
}

// containerEnvironment returns the variables that give the adapter of the nth lock the identity of a container.
func containerEnvironment(nth int) []string {
	host := fmt.Sprint("client-", nth+1)
	return []string{virtual.SameProcessID, "HOLDFAST_HOST=" + host, "HOSTNAME=" + host}
}
