package trace

// Op is what an event does. It is decoded once, when the event is observed.
type Op struct {
	Verb Verb `json:",omitempty"`
	// Objects are the keys that a Redis request names, the tables of a statement, or a file. They
	// may contain secrets, and must not be reported.
	Objects []string `json:",omitempty"`
	Outcome Outcome  `json:",omitempty"`
	// Write is true if the request changes data or a lock.
	Write bool `json:",omitempty"`
	// MayWrite is true if the request is not known to be a read. That is enough to inject a fault at the
	// request, but not enough to blame the request for a failure.
	MayWrite bool `json:",omitempty"`
}

// Verb is a set of actions. A pipeline has the verbs of all its commands. Stored traces contain
// these numbers, so new verbs go at the end.
type Verb uint64

// The verbs.
const (
	// Read is a Redis command that changes no key, or a read of a file.
	Read       Verb = 1 << iota
	Get             // GET
	Exists          // EXISTS
	TTL             // asks for the time that a key has left
	Set             // sets the value of a string
	Increment       // INCR or INCRBY
	Add             // has twice the effect if it is repeated, as RPUSH, INSERT and POST do
	Idempotent      // is a single command whose repetition has no effect, and the same reply
	Delete          // deletes a key or a file
	Expire          // sets a key's expiry
	Script          // runs a script
	SortedSet       // uses a sorted set

	Expired // a key has expired
	Lost    // a failover has lost a key

	Select          // is a query that begins with SELECT
	Snapshot        // selects an isolation level at which a transaction keeps its first snapshot
	Commit          // commits a transaction that an earlier request has begun
	Lock            // asks for any lock of a database
	LockSession     // asks for an exclusive advisory lock that lasts until it is released
	LockTransaction // asks for an exclusive advisory lock that ends with the transaction
	LockRows        // locks rows FOR UPDATE
	Unlock          // releases an advisory lock

	Overwrite // writes a file
	Embedded  // uses the file of an SQLite database, without showing which rows

	Start     // notes that a worker starts late
	Inject    // notes a fault
	Wait      // notes that a worker has waited for its turn in an order
	Elect     // notes that the servers have a new primary
	Intervene // notes what an experiment has changed

	Directory  // lists a directory, or renames or removes a file
	Define     // creates, alters or drops a part of a schema
	Rollback   // rolls a whole transaction back
	DeleteRows // is a DELETE statement

	Take  // takes the next element of a queue in Redis
	Pop   // takes it without keeping a copy
	Claim // is a command of Redis that changes nothing if it answers 0, as SADD does

	Compare // is a command of Redis that compares a value before it writes, as DELEX with IFEQ does
	SetAll  // sets all of its keys or none, as MSETNX does

	Connect // notes a refused connection that leaves the run without a verdict

	Decrement // DECR or DECRBY
)

// Has reports whether the set has any of these verbs.
func (v Verb) Has(verbs Verb) bool { return v&verbs != 0 }

// Outcome is a set of properties of a reply, or of a line of output. Stored traces contain these
// numbers, so new outcomes go at the end.
type Outcome uint32

// The outcomes.
const (
	OK       Outcome = 1 << iota // the whole reply is OK
	True                         // the whole reply is 1
	False                        // the whole reply is 0 or nil
	NoScript                     // Redis does not have the script
	Retried                      // the worker went on to load the missing script

	Changed   // a statement has changed rows
	Unchanged // a statement has changed or found no row
	Denied    // a database has refused a lock that another session holds
	Failed    // a database has answered with an error
	Deadlock  // a database has aborted the transaction to end a deadlock

	Exception    // the line names an uncaught exception
	ErrorMessage // the line has the message of a stack trace or of a failed test
	Detail       // the line is indented, or is a frame of a stack trace
	Markup       // the line is HTML
	Duplicate    // the line contains the text that was printed twice
	AccessLog    // the line is a web server's record of a request
)

// Does reports whether the operation has any of these verbs.
func (o *Op) Does(verbs Verb) bool { return o.Verb.Has(verbs) }

// Got reports whether the operation has any of these outcomes.
func (o *Op) Got(outcomes Outcome) bool { return o.Outcome&outcomes != 0 }
