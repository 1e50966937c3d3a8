// Package program interprets a [Spec] as a program that uses a lock. The same code runs under holdfast and in the
// model, because it reaches servers and time only through a [Host].
//
// These dimensions decide what a program does:
//
//	bug        the planted bug; see bugs.go
//	wait       if the lock is taken: skip the work, poll, or poll until a timeout of half a lease
//	length     the work is short (a tenth of the lease), instant, or long (one and a half leases)
//	renew      by a watchdog thread, or inline between parts of the work
//	verify     whether the holder checks its lock before it writes
//	work       raise a counter, sell the last item in stock, do a job once, or make a transfer
//	store      the type of the data in Redis, or only a marker that lasts for a day
//	commit     how the writes to Redis are made atomic
//	effect     each piece of work leaves an entry in a journal, or makes a call to another service
//	invariant  the test has a check, uses --serial, or has none
//
// The others are neutral:
//
//	lock       a combination of parts (parts.go), or a named lock in Redis or a database (locks.go)
//	zone       the time zone of a lock's time in text or in a row: UTC, east (+09:00) or west (-08:00)
//	batch      the data is used apart from the lock, or is read with the acquire or written with the release
//	name       the name of the lock
//	lease      its length, with which the program's other times scale
//	data       the server that has the data
//	database   with mysql, that server takes the place of PostgreSQL, at the isolation level READ COMMITTED
//	rowkey     the primary key of a lock's row is its name, or an ID from a sequence beside a unique name
//	noise      harmless traffic, joined with "+"; see noise.go
//	payload    the text of an entry or a call is constant, or has a random reference in a form, in prose or in JSON
//	log        the program prints each request to a server, the start and end of each round, a banner, or all three
//	marker     a "done" key that lets later workers skip the lock: permanent, expiring, or exclusive (set with NX)
//	retry      after an error, reads and requests to the lock are repeated once, or three times with a backoff
//	script     scripts are sent as text, or by their digest first
//	life       the program's role
//	form       how the test names the program
//
// "lock=json+value+since-iso+free+watch" is a JSON document with its owner and the time of the acquire as ISO text. A
// release sets the owner to "free", and each step uses WATCH and MULTI. A hash of the [Parts] divides the combinations
// without a name: two thirds are open, and one third is reserved. Work on holdfast only with the open ones, so that the
// reserved ones measure how it does with locks that it has never seen.
package program

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Spec describes a program and its test. It has a field for each of the [Dimensions], and is written as the values
// that differ from their defaults: "bug=stale-read,lock=zset".
type Spec struct {
	Bug, Commit, Data, Form, Lease, Length, Life, Lock, Marker     string
	Name, Noise, Renew, Retry, Script, Store, Verify, Wait, Work   string
	Batch, Database, Effect, Invariant, Log, Payload, RowKey, Zone string
}

// Dimension is one way in which programs differ.
type Dimension struct {
	Name string
	// Values begins with the default. The dimension "lock" also accepts the combinations of [Parts].
	Values []string
	// Neutral is true if the value must change neither the verdict nor the cause.
	Neutral bool
	field   func(*Spec) *string
}

// None is the default of the dimensions that add something to a program.
const None = "none"

// The values of the dimension "life", which is the program's role.
const (
	Job      = "job"
	Endless  = "endless"
	Service  = "service"
	Consumer = "consumer"
)

// The values of the dimension "form", which is how the test names the program.
const (
	// Function is a Go function, as for holdfast.Check. A program with a database or a log is a command instead.
	Function = "function"
	Command  = "command"
	// Procfile has one line. Sleeper has a second program that only sleeps, and Poller one that polls an empty queue.
	Procfile = "procfile"
	Sleeper  = "sleeper"
	Poller   = "poller"
)

// The values of the dimension "invariant" beside [None].
const (
	Check  = "check"
	Serial = "serial"
)

// Call is the value of the dimension "effect" with which another service keeps the journal.
const Call = "call"

// The servers that can have the lock or the data.
const (
	Redis    = "redis"
	Postgres = "postgres"
)

// MySQL is the value of the dimension "database" with which that server takes the place of PostgreSQL.
const MySQL = "mysql"

// Surrogate is the value of the dimension "rowkey" with which each row of a lock gets an ID, as with an ORM.
const Surrogate = "id"

// Dimensions is sorted by name. The package comment describes them.
var Dimensions = []Dimension{
	{"batch", batches, true, func(s *Spec) *string { return &s.Batch }},
	{"bug", namesOf(Bugs, None), false, func(s *Spec) *string { return &s.Bug }},
	{"commit", []string{"multi", "lua"}, false, func(s *Spec) *string { return &s.Commit }},
	{"data", []string{Redis, Postgres}, true, func(s *Spec) *string { return &s.Data }},
	{"database", []string{Postgres, MySQL}, true, func(s *Spec) *string { return &s.Database }},
	{"effect", []string{"entry", Call}, false, func(s *Spec) *string { return &s.Effect }},
	{"form", []string{Function, Command, Procfile, Sleeper, Poller}, true, func(s *Spec) *string { return &s.Form }},
	{"invariant", []string{Check, Serial, None}, false, func(s *Spec) *string { return &s.Invariant }},
	{"lease", []string{"5s", "1s", "1m", "10m"}, true, func(s *Spec) *string { return &s.Lease }},
	{"length", []string{"short", "instant", "long"}, false, func(s *Spec) *string { return &s.Length }},
	{"life", []string{Job, Endless, Service, Consumer}, true, func(s *Spec) *string { return &s.Life }},
	{"lock", namesOf(locks, "setnx"), true, func(s *Spec) *string { return &s.Lock }},
	{"log", logs, true, func(s *Spec) *string { return &s.Log }},
	{"marker", namesOf(markers, None), true, func(s *Spec) *string { return &s.Marker }},
	{"name", []string{"lock:orders", "orders:busy", "tenant:42:owner"}, true, func(s *Spec) *string { return &s.Name }},
	{"noise", namesOf(noises, None), true, func(s *Spec) *string { return &s.Noise }},
	{"payload", namesOf(payloads, None), true, func(s *Spec) *string { return &s.Payload }},
	{"renew", []string{None, "watchdog", "inline"}, false, func(s *Spec) *string { return &s.Renew }},
	{"retry", []string{None, "once", "backoff"}, true, func(s *Spec) *string { return &s.Retry }},
	{"rowkey", []string{"name", Surrogate}, true, func(s *Spec) *string { return &s.RowKey }},
	{"script", []string{"text", "digest"}, true, func(s *Spec) *string { return &s.Script }},
	{"store", namesOf(stores, "string"), false, func(s *Spec) *string { return &s.Store }},
	{"verify", []string{"no", "yes"}, false, func(s *Spec) *string { return &s.Verify }},
	{"wait", []string{"skip", "poll", "timeout"}, false, func(s *Spec) *string { return &s.Wait }},
	{"work", []string{"counter", "stock", "once", "transfer"}, false, func(s *Spec) *string { return &s.Work }},
	{"zone", namesOf(zones, UTC), true, func(s *Spec) *string { return &s.Zone }},
}

// namesOf returns a default, followed by the other names of a table.
func namesOf[V any](table map[string]V, first string) []string {
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(table)), func(name string) bool { return name == first })
	return append([]string{first}, others...)
}

// Lookup returns the dimension with a name, or nil.
func Lookup(name string) *Dimension {
	i := slices.IndexFunc(Dimensions, func(d Dimension) bool { return d.Name == name })
	if i < 0 {
		return nil
	}
	return &Dimensions[i]
}

// Of returns a spec's values in the dimension. Only "noise" may have several, which a spec joins with "+".
func (d Dimension) Of(s Spec) []string {
	if d.Name == "noise" {
		return strings.Split(s.Noise, "+")
	}
	return []string{*d.field(&s)}
}

// Set returns a copy of a spec with other values in the dimension.
func (d Dimension) Set(s Spec, values ...string) Spec {
	*d.field(&s) = strings.Join(values, "+")
	return s
}

// Default returns the simplest correct program.
func Default() (s Spec) {
	for _, d := range Dimensions {
		s = d.Set(s, d.Values[0])
	}
	return s
}

// Parse is the inverse of [Spec.String]. It accepts only valid specs.
func Parse(text string) (Spec, error) {
	s := Default()
	for field := range strings.SplitSeq(text, ",") {
		name, values, _ := strings.Cut(field, "=")
		d := Lookup(name)
		if d == nil {
			return Spec{}, fmt.Errorf("%s: there is no dimension %q", text, name)
		}
		s = d.Set(s, values)
		for _, value := range d.Of(s) {
			if err := d.check(value); err != nil {
				return Spec{}, fmt.Errorf("%s: %w", text, err)
			}
		}
	}
	if conflict := s.Conflict(); conflict != "" {
		return Spec{}, fmt.Errorf("%s: %s", text, conflict)
	}
	return s, nil
}

func (d Dimension) check(value string) error {
	switch {
	case slices.Contains(d.Values, value):
		return nil
	case d.Name == "lock":
		_, err := parseParts(value)
		return err
	}
	return fmt.Errorf("%s must be one of %s", d.Name, strings.Join(d.Values, ", "))
}

func (s Spec) String() string {
	var fields []string
	for _, d := range Dimensions {
		if value := *d.field(&s); value != d.Values[0] || d.Name == "bug" {
			fields = append(fields, d.Name+"="+value)
		}
	}
	return strings.Join(fields, ",")
}

// Base returns the program of which s is a variant. It has the default in each neutral dimension.
func (s Spec) Base() Spec {
	for _, d := range Dimensions {
		if d.Neutral {
			s = d.Set(s, d.Values[0])
		}
	}
	return s
}

// Conflict returns why the values of a spec do not go together, or "" if it is valid.
func (s Spec) Conflict() string {
	l := lockOf(s)
	outlastsLease := s.Length == "long" && s.Renew == None
	usesLease := s.Renew != None || s.verifies() || s.Length == "long"
	fits := Bugs[s.Bug].fits
	switch {
	case outlastsLease != (s.Bug == shortLease):
		return "long work without renewal is the bug short-lease"
	case s.Loops() && s.TTL() > time.Minute:
		return "holdfast pauses a program that never ends for five minutes at most"
	case s.Store == "marker" && (s.Work != "once" || s.Data != Redis):
		return "a marker can only record in Redis that the work was done once"
	case s.Database == MySQL && !s.NeedsDatabase():
		return "the program uses no database"
	case s.RowKey == Surrogate && !s.LocksInDatabase():
		return "the lock is no row"
	case s.Effect == Call && s.Invariant == Check:
		return "the check cannot read the journal of another service"
	case s.Invariant == Serial && s.Marker != None && s.Accumulates():
		return "serial runs do the work once, so a marker outside the lock is a bug by that invariant"
	case l.endsWithSession && usesLease:
		return "this lock has no lease"
	case s.Retry != None && (l.endsWithSession || l.lacksToken):
		return "a retry is not safe with this lock"
	case s.Zone != UTC && !s.HasTimeZone():
		return "the lock stores no time that has a zone"
	case l.parts.roundsToSeconds() && s.TTL() == time.Second:
		return "whole seconds are too coarse for this lease"
	case l.parts.roundsToSeconds() && l.lacksToken && s.Renew == "watchdog":
		return "a late renewal could take the next holder's second for its own"
	case fits != nil && !fits(s, l):
		return "the program lacks the code that its bug changes"
	}
	return s.batchConflict()
}

// TTL returns the length of the lease. All other times of the program are multiples of it.
func (s Spec) TTL() time.Duration {
	ttl, _ := time.ParseDuration(s.Lease) // all values of the dimension are durations
	return ttl
}

// Rounding returns how much longer than [Spec.TTL] a lease may last.
func (s Spec) Rounding() time.Duration {
	if lockOf(s).parts.roundsToSeconds() {
		return time.Second
	}
	return 0
}

// HasTimeZone reports whether the lock stores a time as text, or in a row.
func (s Spec) HasTimeZone() bool {
	l := lockOf(s)
	return l.parts.hasTextTime() || (s.LocksInDatabase() && !l.endsWithSession)
}

// WorkTime returns the time between the read and the write.
func (s Spec) WorkTime() time.Duration {
	switch s.Length {
	case "short":
		return s.TTL() / 10
	case "long":
		return s.TTL() * 3 / 2
	}
	return 0
}

// Loops reports whether the program works round after round until it is stopped.
func (s Spec) Loops() bool { return s.Life == Endless || s.Life == Consumer }

// NeedsDatabase reports whether the lock or the data is outside Redis.
func (s Spec) NeedsDatabase() bool { return s.Data != Redis || s.LocksInDatabase() }

// LocksInDatabase reports whether the lock is outside Redis.
func (s Spec) LocksInDatabase() bool { return isSQL(lockOf(s).acquire.Test) }

func (s Spec) verifies() bool { return s.Verify == "yes" }

// Accumulates reports whether every worker has work to do.
func (s Spec) Accumulates() bool { return s.Work == "counter" || s.Work == "transfer" }

// LeavesHalfAnUpdate reports whether the only damage of the program's bug is a change that is made in part.
func (s Spec) LeavesHalfAnUpdate() bool { return s.Bug == tornWrite && s.Accumulates() }
