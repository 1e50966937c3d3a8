// Package facts derives what the rules and the search need from a trace: who held which lock when, why a
// lease ended, and which requests used the same data. It does not decide whether a run has failed.
//
// A [Learner] builds a [Profile] from the runs without faults. [Examine] then reads any trace with
// that profile. A run is calm if it has no fault and no forced order. A site stands for the code that has caused an
// event; see [trace.Hashes].
//
// A [Hold] follows from the tokens that Redis has in a key, and not from what a worker believes:
//
//	0s  w1  SET lock t1 NX PX 5000  OK   the hold begins, with a lease from 0s to 5s
//	1s  w2  SET lock t2 NX PX 5000  nil  the request is refused
//	2s  w1  PEXPIRE lock 5000       1    the hold gets a second lease, from 2s to 7s
//	3s  w1  is paused for 6s
//	7s      the key expires              the hold ends as Expired
//	9s  w1  SET seat sold           OK   w1 still relies on it, so its end is a Lapse with the reason HolderPaused
//
// # Which keys are locks
//
// A lock is a key that keeps rivals out, however it is stored. While one worker has it, another asks and does not work.
// After the release, a later worker gets through. If a hold is so brief that no calm run has a rival in it, the search
// makes one more run in which a rival comes during the hold.
//
//   - A counter that admits one worker is a lock, even if refused rivals raise it.
//   - A rival may add itself to a set or a list, count the holders, and leave. It counts as refused if it leaves at
//     once, and does nothing else in between.
//   - A key that a script creates while it queues a job, or takes the last one, only lists the queue's jobs. That
//     rivals have no work then shows no lock.
//   - Keys that only change together, such as an owner and its deadline, are one lock.
//   - A lock need not be released by the worker that took it. A producer may hand it over to a consumer.
//
// A broken lock keeps nobody out. So a key is also a candidate if a worker sets it with NX, gives it a TTL in a script,
// or sets it and later deletes it, even after it has expired. A candidate is taken for a lock if it guards some work,
// and is later released or renewed. A key for which nobody competes is no lock.
//
// A marker is set and left to expire. It is taken for a lock if it is set with NX. Other markers, throttles, heartbeats
// and cache entries are taken for locks only if the program has nothing better. A TTL that a holder cuts to at most
// 50 ms after its work is a release. A lock that keeps a longer TTL counts as left to expire.
//
// A holder's last request may read a key with a TTL of at most ten minutes. That may be a release whose comparison has
// failed, as a comparison of bytes with a string does. So a second worker comes when the key is gone. If that worker
// repeats the work or breaks the invariant, the key is a marker. Otherwise it is a lock that was not released. A lease
// that a handler renews for ever after its response is a leak only if the same replica then refuses the next request.
//
// # Data beside a lock
//
// Each key of a script, a pipeline or a transaction is judged separately. A key usually belongs to the lock if an
// attempt to get the lock changes it. Otherwise it is data if a request without a lock uses it too. The fields of one
// hash may be divided as well:
//
//	EVAL ... order:7 TOKEN       sets the fields owner and until, which are the lock
//	HSET order:7 state packed    writes data
//
// A field belongs to the lock if a script that changes the hash names it, if it gets a deadline, or if it is set with
// HSETNX or removed with HDEL. The other fields are data. If a worker ever deletes the whole hash, all its fields
// belong to the lock.
//
// # Leases in rows and sorted sets
//
// A stored deadline gives a lease until that time. A stored timestamp gives a lease of the age that a query looks for,
// if that age is under 12 hours. An age that the program computes must be at least 2 seconds. A deadline that workers
// move forward only after it has passed is the schedule of a periodic job, and no lock.
//
// Rows with the same value in a unique index are one lock, even if each INSERT gets a new ID. That lock is named after
// its first row.
//
// A measured or rounded lease may end a little before the real one. If the work outlasts it and no rival has got in,
// one more run lets the rivals come later.
//
// A lease whose deadline is encoded is measured. The search crashes a holder, and looks for the earliest time at which
// a rival gets in. That finds a lease of up to 12 hours to within 3%.
//
// # Limits
//
//   - A sorted set counts as a lock only if the workers do not also compete for a lock in a key.
//   - If a unique index is partial or is on an expression, each row counts as a lock of its own. A broken invariant is
//     then reported without its cause.
//   - If a quorum lock has a different key on each server, those keys count as separate locks.
package facts
