package sim

import (
	"strconv"
	"strings"
)

// Keyspace notifications report changes of keys to subscribers, if they are enabled, as by CONFIG SET
// notify-keyspace-events Ex. A restart clears that setting.

// noticeClasses are the classes of events that A stands for.
const noticeClasses = "g$lshzxetda"

// parseNotices parses the setting and normalizes it as Redis does.
func parseNotices(s string) (set string, ok bool) {
	var b strings.Builder
	all := strings.Contains(s, "A")
	if !all {
		all = !strings.ContainsFunc(noticeClasses, func(r rune) bool { return !strings.ContainsRune(s, r) })
	}
	if all {
		b.WriteString("A")
	}
	for _, flag := range noticeClasses + "KE" {
		if strings.ContainsRune(s, flag) && !(all && strings.ContainsRune(noticeClasses, flag)) {
			b.WriteRune(flag)
		}
	}
	return b.String(), !strings.ContainsFunc(s, func(r rune) bool { return !strings.ContainsRune(noticeClasses+"AKE", r) })
}

// classOf is the class of an event: generic, or the type of the key.
func classOf(event string) string {
	switch event {
	case "del", "expire", "persist", "rename_from", "rename_to", "copy_to", "move_from", "move_to", "restore":
		return "g"
	case "expired":
		return "x"
	case "set", "setrange", "setbit", "append", "incrby", "incrbyfloat":
		return "$"
	case "sortstore", "rpush", "rpop":
		return "l"
	}
	if event[0] == 'x' { // xadd, xgroup-create
		return "t"
	}
	return event[:1] // lpush, sadd, hset, zadd
}

// notify publishes an event, on a channel named after the key and on one named
// after the event.
func (n *node) notify(key, event string) {
	if n.notices == "" || !strings.Contains(n.notices, "A") && !strings.Contains(n.notices, classOf(event)) {
		return
	}
	number := strconv.Itoa(n.db.number)
	keyspace, keyevent := "__keyspace@"+number+"__:", "__keyevent@"+number+"__:"
	if strings.Contains(n.notices, "K") {
		n.publish(channels, keyspace+key, event)
	}
	if strings.Contains(n.notices, "E") {
		n.publish(channels, keyevent+event, key)
	}
}
