// Package holdfast tests a distributed lock from go test. It runs the lock's unmodified code
// in a deterministic simulation, injects faults (pauses, partitions, lost replies, restarts,
// clock jumps) and checks mutual exclusion and related properties. No server is started.
//
//	func TestOrdersLock(t *testing.T) {
//		holdfast.TestWith(t, holdfast.Config{New: func(env holdfast.Env) (holdfast.Lock, error) {
//			return orders.NewLock(redis.NewClient(env.Nodes[0].Options()), env.Name, env.TTL), nil
//		}})
//	}
//
// The function builds one client's [Lock] from an [Env]. Each finding has a [Severity]. A bug
// fails the test and is printed with the schedule that shows it, the source lines, a fix and
// a command that reproduces it.
//
// Each scenario is a subtest, so -run selects one, and -short makes the test quick. The runs execute
// in worker processes (this test binary, started again for this test), so that a lock that
// panics costs one run. A lock that one process cannot simulate gets a process for each client.
// With -artifacts, a failing run leaves its history and an HTML report.
//
// Package [github.com/holdfast-io/holdfast/cli] builds a command line for the same [Config],
// which adds real servers, shards and reports for CI. The manual is at
// https://github.com/holdfast-io/holdfast/blob/main/docs/README.md.
package holdfast
