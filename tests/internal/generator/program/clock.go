package program

import (
	"fmt"
	"strconv"
	"time"
)

// UTC is the default of the dimension "zone".
const UTC = "utc"

// zones has the values of the dimension "zone", with their hours east of Greenwich.
var zones = map[string]int{UTC: 0, "east": 9, "west": -8}

// ZoneHours returns the offset of the program's time zone.
func (s Spec) ZoneHours() int { return zones[s.Zone] }

// timeLayouts has the units of a time that is text. The unit "local" does not state its zone.
var timeLayouts = map[string]string{"iso": "2006-01-02T15:04:05.000Z07:00", "local": "2006-01-02 15:04:05.000"}

// readClock returns the end of a lease that begins now, in Unix milliseconds. It sets these variables:
//
//	$now, $end, $stale  the time, that end, and the time one lease ago, in milliseconds
//	$endsecond          the end in seconds
//	$time               the time that the lock stores, in its own unit
//	$limit, $bound      a stored time below $limit has expired; $bound says the same to ZREMRANGEBYSCORE
//	$value, $left       the string that an acquire stores, and the string that a release leaves
//	$zero, $vacant      the time and the owner that a release leaves
//	$keyown             the key that is named after the holder
func (t *thread) readClock() int64 {
	p, v := t.lock.parts, t.vars
	now, ttl := t.Now().UnixMilli(), t.ttl.Milliseconds()
	end, limit := now+ttl, now
	if p.roundsToSeconds() {
		end = (end/1000 + 1) * 1000
	}
	if p.timeName() == "since" {
		limit -= ttl
	}
	v["$now"], v["$end"], v["$stale"], v["$endsecond"] = decimal(now), decimal(end), decimal(now-ttl), decimal(end/1000)
	v["$time"], v["$limit"], v["$zero"] = t.storedTime(end), t.formatTime(limit), t.formatTime(0)
	v["$bound"] = v["$limit"]
	if p.roundsToSeconds() {
		v["$bound"] = "(" + v["$limit"]
	}
	v["$vacant"] = ""
	if p.Release == leavesFree {
		v["$vacant"] = "free"
	}
	v["$value"] = p.value(v["$token"], v["$time"])
	switch {
	case !p.vacates():
		v["$left"] = p.value(v["$token"], v["$zero"])
	case p.Owner == inDocument:
		v["$left"] = p.value(v["$vacant"], v["$zero"])
	default:
		v["$left"] = v["$vacant"]
	}
	v["$keyown"] = v["$key"] + holderInfix + v["$token"]
	return end
}

// storedTime returns the time that the lock stores for a lease with an end.
func (t *thread) storedTime(end int64) string {
	if t.lock.parts.roundsToSeconds() { // the lease includes the second that is stored
		end -= 1000
	}
	if t.lock.parts.timeName() == "since" {
		end -= t.ttl.Milliseconds()
	}
	return t.formatTime(end)
}

func (t *thread) formatTime(unixMillis int64) string {
	switch p := t.lock.parts; {
	case p.hasTextTime():
		return time.UnixMilli(unixMillis).In(time.FixedZone("", 3600*t.ZoneHours())).Format(timeLayouts[p.unit()])
	case p.roundsToSeconds():
		return decimal(unixMillis / 1000)
	}
	return decimal(unixMillis)
}

// value returns the string that has the owner, the time, or both.
func (p Parts) value(owner, at string) string {
	switch {
	case p.Owner == nowhere:
		return at
	case p.Owner == inDocument && p.Time == inValue:
		if p.hasTextTime() {
			at = strconv.Quote(at)
		}
		return fmt.Sprintf(`{"owner":%q,%q:%s}`, owner, p.timeName(), at)
	case p.Owner == inDocument:
		return fmt.Sprintf(`{"owner":%q,"task":"orders"}`, owner)
	case p.joinsOwnerAndTime():
		return at + ":" + owner
	}
	return owner
}
