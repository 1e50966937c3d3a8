package blame

import (
	"slices"
	"strings"
)

// This file has every import path that decides whose code a stack frame is. The compiler accepts a stale path, so a
// test checks that each of holdfast's own exists.

// Repository is the import path of holdfast's root package, and Module is the prefix of its other packages.
const (
	Repository = "github.com/holdfast-io/holdfast"
	Module     = Repository + "/"
)

const (
	// libraryDir is the prefix of the Redis client libraries.
	libraryDir = "github.com/redis/"
	// grpcDir has the transport of etcd's client.
	grpcDir = "google.golang.org/grpc"
	// goRedis is the import path of go-redis since v9, and goRedisV8 is the earlier one.
	goRedis, goRedisV8 = libraryDir + "go-redis", "github.com/go-redis/redis"
)

const (
	lockDir    = Module + "impl"
	harnessDir = Module + "internal/lock/harness"
	// The workload calls a lock's methods, and the simulator its constructor and Close.
	workloadPackage, simulatorPackage = harnessDir + "/play", harnessDir + "/simulator"
	// In a client's own process, one package makes all of those calls.
	hostedPackage              = Module + "internal/lock/hosted"
	simPackage, clusterPackage = Module + "internal/world/sim", Module + "core/cluster"
)

// lockCode is where this module has locks: the built-in ones, the constructors of their variants, and the locks that
// its tests run as a user would.
var lockCode = []string{lockDir, Module + "internal/lock/catalogue", Module + "tests"}

// worldCode is what the worlds are built from. It runs below a lock's calls and on goroutines
// of its own, and is never the lock.
var worldCode = []string{
	clusterPackage, simPackage, Module + "internal/world/process", Module + "internal/world/container",
	Module + "internal/world/programs", Module + "internal/world/redis/keyspace", Module + "internal/world/resource",
	"github.com/alicebob/miniredis", "github.com/yuin/gopher-lua", "github.com/Shopify/toxiproxy",
}

// transportCode carries a command, but does not decide to send it.
var transportCode = []string{
	goRedis, "runtime", "bufio", clusterPackage, simPackage, harnessDir, Module + "internal/world/redis/redisclient",
}

// selectors are the Redis clients that choose among ready channels, which no seed controls.
var selectors = []string{libraryDir + "rueidis", "github.com/valkey-io/valkey-go"}

// multiplexers are the clients whose callers wait for another goroutine, which reads all replies. Their subpackages may
// have locks.
var multiplexers = append([]string{
	goRedisV8 + "/v8", "github.com/mediocregopher/radix/v3", "github.com/mediocregopher/radix/v4",
	grpcDir + "/internal/transport", "github.com/go-zookeeper/zk",
}, selectors...)

// storeClients keep goroutines for their connections, also in their subpackages.
var storeClients = []string{grpcDir, "github.com/jackc"}

// workerCallers are holdfast's packages that may be on the stack of an application's worker.
var workerCallers = []string{Module + "internal/app/runner", Module + "internal/app", Repository}

// IsTransport reports whether a function carries a lock's command, but does not decide to send it.
func IsTransport(function string) bool {
	return slices.ContainsFunc(transportCode, frame{function: function}.in)
}

// IsWorkerCaller reports whether a function on the stack of an application's worker is holdfast's.
func IsWorkerCaller(function string) bool {
	return slices.Contains(workerCallers, frame{function: function}.pkg())
}

// IsLockCaller reports whether a package is among those that call a lock.
func IsLockCaller(pkg string) bool {
	return within(pkg, workloadPackage) || within(pkg, simulatorPackage) || within(pkg, hostedPackage)
}

// IsBuiltinLock reports whether a package is below the directory of the built-in locks.
func IsBuiltinLock(pkg string) bool { return strings.HasPrefix(pkg, lockDir+"/") }

// InSimulatedWorld reports whether a stack has a call of the simulated network or servers.
func InSimulatedWorld(stack string) bool { return strings.Contains(stack, "\n"+simPackage+".") }
