package program

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// The data is two accounts, "a" and "b", and a journal with an entry for each time that the work was done.

type balances struct{ a, b int64 }

// store has the requests for the data. "@" stands for the name of an account.
type store struct{ get, set, decrement, addEntry, countEntries string }

const pushEntry = "RPUSH $keylog $entry"

func redisStore(get, set, decrement string) store {
	return store{get, set, decrement, pushEntry, "LLEN $keylog"}
}

// stores has the values of the dimension "store".
var stores = map[string]store{
	"string": redisStore("GET $key@", "SET $key@ $@", "INCRBY $key@ -1"),
	"hash":   redisStore("HGET $keyall @", "HSET $keyall @ $@", "HINCRBY $keyall @ -1"),
	"zset":   redisStore("ZSCORE $keyall @", "ZADD $keyall $@ @", "ZINCRBY $keyall -1 @"),
	// Only a key that lasts for a day keeps the work from being done again. The invariant does not read it.
	"marker": redisStore("EXISTS $keysent", "SET $keysent 1 PX 86400000", ""),
}

func (t *thread) store() store {
	if t.Data == Postgres {
		return store{SelectBalance, SetBalance, DecrementBalance, AddEntry, CountEntries}
	}
	return stores[t.Store]
}

// ForAccount returns a request for one account.
func ForAccount(request, account string) string { return strings.ReplaceAll(request, "@", account) }

// assignment returns the request that sets a balance.
func (t *thread) assignment(account string, balance int64) string {
	t.vars["$"+account] = decimal(balance)
	canHoldText := t.Data == Redis && t.Store != "zset" && t.Work != "stock"
	if t.Payload == "document" && canHoldText {
		t.vars["$"+account] = fmt.Sprintf(`{"balance":%d,"change":%s}`, balance, payloads[t.Payload](t))
	}
	return ForAccount(t.store().set, account)
}

// reads returns the requests for the balances that the work needs.
func (t *thread) reads() []string {
	reads := []string{ForAccount(t.store().get, "a")}
	if t.Work == "transfer" {
		reads = append(reads, ForAccount(t.store().get, "b"))
	}
	return reads
}

func (t *thread) read() (balances, error) {
	var values [2]int64
	for i, request := range t.reads() {
		if t.prefetched != nil {
			values[i] = Number(t.prefetched[i])
			continue
		}
		reply, err := t.query(request)
		if err != nil {
			return balances{}, err
		}
		values[i] = Number(reply)
	}
	return balances{values[0], values[1]}, nil
}

// decide returns the writes, if there is anything to do.
func (t *thread) decide(read balances) []string {
	addEntry := t.store().addEntry
	t.vars["$entry"] = payloads[t.Payload](t)
	switch {
	case t.Bug == unmarked:
		return []string{addEntry}
	case t.Work == "counter", t.Work == "once" && read.a == 0:
		return []string{addEntry, t.assignment("a", read.a+1)}
	case t.Work == "stock" && read.a > 0:
		return []string{addEntry, ForAccount(t.store().decrement, "a")}
	case t.Work == "transfer":
		return []string{addEntry, t.assignment("a", read.a-1), t.assignment("b", read.b+1)}
	}
	return nil
}

// finish makes the writes, of which the first adds to the journal. A call cannot be a part of their transaction, so it
// follows them, and is made at most once.
func (t *thread) finish(h *hold, writes []string) error {
	resending := func(step func() error) error {
		err := step()
		if err != nil && t.Bug == resend {
			return step()
		}
		return err
	}
	addEntry := func() error {
		_, err := t.do(writes[0])
		return err
	}
	if t.Effect == Call {
		addEntry = t.call
	}
	switch {
	case t.Bug == tornWrite:
		if err := addEntry(); err != nil {
			return err
		}
		return t.commit(h, writes[1:])
	case t.Effect != Call:
		return resending(func() error { return t.commit(h, writes) })
	}
	if err := t.commit(h, writes[1:]); err != nil {
		return err
	}
	t.report(Wrote)
	if t.hasLost(h) {
		return errLockLost
	}
	return resending(addEntry)
}

var errLockLost = errors.New("the lock is lost")

func (t *thread) call() error {
	t.vars["$entry"] = payloads[t.Payload](t)
	_, err := t.Send(Request{Commands: pushEntry, IsCall: true, Vars: t.vars})
	return err
}

// commit makes all writes or none. It is not safe to repeat.
func (t *thread) commit(h *hold, writes []string) (err error) {
	switch {
	case len(writes) == 0:
	case h != nil && t.writesWithRelease():
		err = t.commitAndRelease(h, writes)
	case t.Data != Redis:
		err = t.transact(h, writes)
	case t.Commit == "lua":
		_, err = t.script(Step{Then: strings.Join(writes, ";")})
	default:
		_, err = t.do(strings.Join(writes, ";"))
	}
	return err
}

func (t *thread) transact(h *hold, statements []string) error {
	for _, statement := range slices.Concat([]string{Begin}, statements, []string{Commit}) {
		if t.hasLost(h) {
			t.bestEffort(Rollback)
			return errLockLost
		}
		if _, err := t.do(statement); err != nil {
			return err // the connection is closed, which ends the transaction
		}
	}
	return nil
}

// initialBalance has the balance of the account "a" by the kind of work.
var initialBalance = map[string]int64{"stock": 1, "transfer": 100}

// Setup prepares the data. holdfast may repeat it to give later workers something to do.
func (p *Process) Setup(h Host) error {
	t := p.newThread(h)
	if t.Bug == noExpiry && t.lock.seed != "" {
		if _, err := t.separately(succeeds("SETNX seeded 1").then(t.lock.seed)); err != nil {
			return err
		}
	}
	if t.Life == Consumer {
		if _, err := t.do("RPUSH $keyqueue order-1 order-2 order-3 order-4 order-5 order-6"); err != nil {
			return err
		}
	}
	if balance := initialBalance[t.Work]; balance > 0 {
		_, err := t.do(t.assignment("a", balance))
		return err
	}
	return nil
}

// Check is the invariant. It demands that the data is right, and not that all work is done.
func (p *Process) Check(h Host) (err error) {
	t := p.newThread(h)
	var read balances
	if t.Store != "marker" {
		if read, err = t.read(); err != nil {
			return err
		}
	}
	journal := t.store()
	if t.Effect == Call {
		journal = stores[t.Store]
	}
	count, err := t.query(journal.countEntries)
	if err != nil {
		return err
	}
	entries, initial := Number(count), initialBalance[t.Work]
	isRecorded := func(changes int64) bool { return entries == changes || (t.Effect == Call && entries < changes) }
	holds := map[string]bool{
		"counter":  isRecorded(read.a),
		"once":     entries <= 1,
		"stock":    read.a >= 0 && isRecorded(initial-read.a),
		"transfer": read.a+read.b == initial && isRecorded(read.b),
	}
	if !holds[t.Work] {
		return fmt.Errorf("a=%d b=%d journal=%d", read.a, read.b, entries)
	}
	return nil
}
