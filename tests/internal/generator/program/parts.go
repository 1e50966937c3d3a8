package program

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Parts describes a lock in Redis. A spec joins them with "+": "lock=json+value+since-iso+free+watch".
type Parts struct {
	// Owner and Time are the places where the lock stores them.
	Owner, Time string
	// Meaning is what the time stands for, and its unit.
	Meaning string
	// Release is what a release leaves.
	Release string
	// Atomic is how an acquire is made atomic.
	Atomic string
}

// The places for the owner and the time.
const (
	inValue     = "value"
	inDocument  = "json"
	inField     = "field"
	inFieldName = "fieldname"
	inList      = "list"
	inSet       = "set"
	inSortedSet = "zset"
	inSecondKey = "key2"
	inKeyName   = "keyname"
	// nowhere needs no owner, because a holder recognizes the time that it has stored.
	nowhere = "nowhere"
	inTTL   = "ttl"
	inScore = "score"
)

// The meanings of the time. A meaning is the time that is left, the deadline ("until"), or the time of the acquire
// ("since"), followed by a unit.
const (
	leftMillis   = "left-ms"
	leftSeconds  = "left-s"
	untilMillis  = "until-ms"
	untilSeconds = "until-s"
	sinceMillis  = "since-ms"
	// untilServer is in milliseconds by the clock of Redis.
	untilServer = "until-server"
)

// What a release leaves.
const (
	deletes     = "delete"
	leavesEmpty = "empty"
	leavesFree  = "free"
	leavesZero  = "zero"
)

// The ways to make an acquire atomic. Renewals and releases that need a test use WATCH with byWatch, and otherwise Lua.
const (
	byCommand = "command"
	byLua     = "lua"
	byWatch   = "watch"
	byGetSet  = "getset"
)

var (
	// ownersBeside has the places for the owner that go with each place for the time.
	ownersBeside = map[string][]string{
		inTTL:       {inValue, inDocument, inField, inFieldName, inList, inSet, inSortedSet, inSecondKey, inKeyName},
		inValue:     {inValue, inDocument, inList, inSecondKey, nowhere},
		inField:     {inField, inFieldName, nowhere},
		inScore:     {inSortedSet, nowhere},
		inSecondKey: {inValue, inDocument, inField, inList, inSet},
	}
	meanings = []string{
		leftMillis, leftSeconds, untilMillis, untilSeconds, "until-iso", "until-local", untilServer,
		sinceMillis, "since-s", "since-iso", "since-local",
	}
	releases = []string{deletes, leavesEmpty, leavesFree, leavesZero}
	atomics  = []string{byCommand, byLua, byWatch, byGetSet}
)

// named has the combinations that also have a name in the dimension "lock".
var named = map[string]Parts{
	"setnx":      {inValue, inTTL, leftMillis, deletes, byCommand},
	"lua":        {inValue, inTTL, leftMillis, deletes, byLua},
	"watch":      {inValue, inTTL, leftMillis, deletes, byWatch},
	"pxat":       {inValue, inTTL, untilMillis, deletes, byCommand},
	"hash":       {inField, inTTL, leftMillis, deletes, byLua},
	"reentrant":  {inFieldName, inTTL, leftMillis, deletes, byLua},
	"list":       {inList, inTTL, leftMillis, deletes, byLua},
	"set":        {inSet, inTTL, leftMillis, deletes, byLua},
	"field":      {inField, inField, untilMillis, deletes, byLua},
	"fieldstamp": {inField, inField, sinceMillis, deletes, byLua},
	"zset":       {inSortedSet, inScore, untilMillis, deletes, byLua},
	"zsetstamp":  {inSortedSet, inScore, sinceMillis, deletes, byLua},
	"zsettime":   {inSortedSet, inScore, untilServer, deletes, byLua},
	"getset":     {nowhere, inValue, untilMillis, deletes, byGetSet},
	"joined":     {inValue, inValue, untilMillis, deletes, byLua},
}

func (p Parts) String() string {
	return strings.Join([]string{p.Owner, p.Time, p.Meaning, p.Release, p.Atomic}, "+")
}

// parseParts is the inverse of [Parts.String]. It accepts only valid combinations.
func parseParts(text string) (Parts, error) {
	words := strings.Split(text, "+")
	if len(words) != 5 {
		return Parts{}, fmt.Errorf("lock must be OWNER+TIME+MEANING+RELEASE+ATOMIC, or one of %s",
			strings.Join(namesOf(locks, "setnx"), ", "))
	}
	p := Parts{words[0], words[1], words[2], words[3], words[4]}
	if !p.isValid() {
		return Parts{}, fmt.Errorf("the parts %s do not make a lock", p)
	}
	return p, nil
}

// Combinations returns every valid combination that has no name.
func Combinations() (all []Parts) {
	withName := slices.Collect(maps.Values(named))
	for _, place := range slices.Sorted(maps.Keys(ownersBeside)) {
		for _, owner := range ownersBeside[place] {
			for _, meaning := range meanings {
				for _, release := range releases {
					for _, atomic := range atomics {
						all = append(all, Parts{owner, place, meaning, release, atomic})
					}
				}
			}
		}
	}
	return slices.DeleteFunc(all, func(p Parts) bool { return !p.isValid() || slices.Contains(withName, p) })
}

// IsReserved reports whether a combination belongs to the third that holdfast must not be developed with. It depends
// only on the parts, so a new part moves no combination.
func (p Parts) IsReserved() bool {
	hasName := slices.Contains(slices.Collect(maps.Values(named)), p)
	return !hasName && sha256.Sum256([]byte(p.String()))[0]%3 == 0
}

func (p Parts) isValid() bool {
	isKnown := slices.Contains(ownersBeside[p.Time], p.Owner) && slices.Contains(meanings, p.Meaning)
	return isKnown && p.meaningFits() && p.releaseFits() && p.atomicFits()
}

func (p Parts) meaningFits() bool {
	switch {
	case p.Time == inTTL:
		return expiries[p.Meaning] != expiry{}
	case strings.HasPrefix(p.Meaning, "left"):
		return false
	case p.Meaning == untilServer: // the script neither builds a value, nor returns the time to a holder
		return p.Atomic == byLua && p.Owner != nowhere && !p.joinsOwnerAndTime()
	}
	return p.Time != inScore || !p.hasTextTime()
}

func (p Parts) releaseFits() bool {
	switch p.Release {
	case deletes:
		return true
	case leavesZero: // a blind release could not name the field
		return p.Owner != inFieldName || p.Time == inTTL
	case leavesEmpty, leavesFree:
		isString := p.Time == inValue && p.Owner != inList
		return isString || p.Owner == inValue || p.Owner == inDocument || p.Owner == inField
	}
	return false
}

func (p Parts) atomicFits() bool {
	switch p.Atomic {
	case byLua:
		return true
	case byWatch: // nobody can watch a key whose name is unknown
		return p.Owner != inKeyName
	case byCommand:
		isString := p.Time == inTTL && (p.Owner == inValue || p.Owner == inDocument)
		isOneMember := p.Time == inScore && p.Owner == nowhere
		return (isString || isOneMember) && !p.vacates()
	case byGetSet: // if a release left a value, one pause would let a stale GETSET end a living lease
		isString := p.Owner == inValue || p.Owner == inDocument || p.Owner == nowhere
		return p.Time == inValue && isString && p.Release == deletes
	}
	return false
}

// vacates reports whether a release leaves a value that stands for nobody.
func (p Parts) vacates() bool { return p.Release == leavesEmpty || p.Release == leavesFree }

// joinsOwnerAndTime reports whether both are in one string.
func (p Parts) joinsOwnerAndTime() bool {
	return p.Time == inValue && p.Owner != inSecondKey && p.Owner != nowhere
}

// timeName is "until" or "since" for a stored time. It names the field or the member of a document that has it.
func (p Parts) timeName() string {
	name, _, _ := strings.Cut(p.Meaning, "-")
	return name
}

func (p Parts) unit() string {
	_, unit, _ := strings.Cut(p.Meaning, "-")
	return unit
}

func (p Parts) hasTextTime() bool { return timeLayouts[p.unit()] != "" }

// roundsToSeconds reports whether a lease lasts until the next whole second after its length.
func (p Parts) roundsToSeconds() bool { return p.unit() == "s" && p.Meaning != leftSeconds }
