// Package sim is the default world: virtual time, a simulated network and
// simulated Redis nodes in one process. Lock code runs in it unmodified, since
// it sees an ordinary clock, ordinary connections and an ordinary Redis.
//
// A world runs inside a [Bubble] and is deterministic: the same seed gives the same history, byte for
// byte, on any machine and with any number of cores. Three things ensure this: latencies come from a
// random stream per connection, no two deliveries share an instant (see link.go), and a node executes a
// command on the goroutine that delivers it (see node.go).
//
// The built-in model of Redis has no Sentinel and no Redis Cluster; for those, a [Backend] supplies real
// servers. Package process is the real-time counterpart of this package.
//
// Each connection is an ordered stream under every fault: data arrives once and in order, and after a loss nothing more
// arrives. No two messages arrive at the same instant.
//
// Over a link that drops, a dial is retried after 1, 3 and 7 s and so on, as in TCP. The nodes have addresses on
// 127.255.255.255, to which real TCP cannot connect.
//
// # Differences from Redis
//
// The nodes have the common commands of Redis 8.8 with 16 databases, and the lock commands of Valkey 9.1. The tests
// compare them with those servers. With [Config.OldRedis], the commands that remain still behave as in Redis 8.8.
//
//   - WAITAOF behaves as with "appendfsync everysec": a node that has not synced for a second does so at once, and
//     otherwise at the next full second of the run.
//   - A replica gets an exact copy of each consumer group of a stream, including its counters and idle times, and
//     serves no blocking reads.
//   - Scripts have cjson, cmsgpack, struct and bit. Lua errors do not name the variable, and the length of a table with
//     holes may differ.
//   - A floating-point number always has the fewest digits that identify it. Redis rarely picks other digits.
//   - The reply to a flush precedes the invalidation that its own client gets.
//   - HELLO, AUTH, CLIENT, INFO, ROLE, CONFIG GET, COMMAND and CLUSTER answer as a standalone server without a
//     password. Statistics are constants, CLIENT KILL selects only by ID and TYPE, and COMMAND DOCS fails.
//   - SET takes IFEQ, IFNE, IFDEQ and IFDNE, and there are DELEX, DIGEST, MSETEX and Valkey's DELIFEQ. No real server
//     has them all.
//   - HSETEX, HGETEX, HGETDEL, HPERSIST, HEXPIRE, HTTL and their relatives also take Valkey's options. A field is
//     removed in its first millisecond after expiry, while a real HLEN or EXISTS may count it a little longer.
//
// These make a run unknown: geo commands, HyperLogLog, arrays, vector sets, functions, modules, SORT, DUMP, OBJECT,
// MEMORY, INCREX, INFO all, BLMPOP, CONFIG SET (except notify-keyspace-events without n, m, o, c, S, T, I and V),
// scripts over five million steps, os.clock and Valkey's server.call in scripts, and every command or option that the
// nodes do not know. What a client probes when it connects is only rejected, as by Redis 8.8: SENTINEL, unknown
// subcommands of CLIENT, and unknown commands without arguments.
//
// # Runs that differ
//
// A run in a bubble may not be reproducible in these cases:
//
//   - A key's name has a random part that comes from none of crypto/rand, math/rand and github.com/google/uuid, or the
//     lock uses the global source of math/rand/v2.
//   - The lock's goroutines race at one virtual instant, for example for a pool's idle connection or the next random
//     number.
//   - Two time.AfterFunc timers of one instant dial from the same code. Go starts them in a random order.
//   - Goroutines dial at one instant from the same code, and the run has several CPUs. The commands and go test use
//     workers with one CPU. A run in the caller's own process needs GOMAXPROCS=1.
//   - The Go release does not allow seeding math/rand. holdfast reports that at startup.
package sim
