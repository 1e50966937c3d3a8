package sim

import (
	"regexp"
	"slices"
	"strings"
)

// What the simulator cannot answer as Redis does it refuses by name: an error
// that no server gives, and a run that proves nothing. An invented answer would
// be taken for the server's, and what the lock made of it for the lock's fault.

// mostUnsimulated bounds the list of what a run asked for and did not get.
const mostUnsimulated = 10

// unsimulated refuses what a client or a script has asked for, such as
// "XREAD BLOCK" or "redis.setresp(3)".
func (n *node) unsimulated(peer *asker, what string) { fail(peer, n.world.cannot(what)) }

// cannot notes what is not simulated, and gives the error that says so.
func (w *World) cannot(what string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.unknown) < mostUnsimulated && !slices.Contains(w.unknown, what) {
		w.unknown = append(w.unknown, what)
	}
	return "ERR the simulator does not know " + what
}

// newer are commands of later servers, Redis's and Valkey's, that a lock may be built on.
// Redis 7.0 calls them unknown, but whoever has such a lock has such a server. The
// questions that clients ask to find out what a server can do are not among them.
var newer = map[string]bool{
	"DELEX": true, "DELIFEQ": true, "DIGEST": true, "MSETEX": true, "WAITAOF": true,
	"HEXPIRE": true, "HPEXPIRE": true, "HEXPIREAT": true, "HPEXPIREAT": true, "HTTL": true, "HPTTL": true, "HEXPIRETIME": true, "HPEXPIRETIME": true,
	"HPERSIST": true, "HSETEX": true, "HGETEX": true, "HGETDEL": true,
	"XACKDEL": true, "XDELEX": true, "COMMANDLOG": true,
	"VADD": true, "VCARD": true, "VDIM": true, "VEMB": true, "VGETATTR": true, "VINFO": true, "VISMEMBER": true, "VLINKS": true,
	"VRANDMEMBER": true, "VREM": true, "VSETATTR": true, "VSIM": true,
}

// newerOptions are what later servers have added to commands of Redis 7.0, all of which
// follow the key and one more argument.
var newerOptions = map[string][]string{
	"SET":      {"IFEQ", "IFNE", "IFDEQ", "IFDNE"},
	"ZRANK":    {"WITHSCORE"},
	"ZREVRANK": {"WITHSCORE"},
	"HSCAN":    {"NOVALUES"},
	"ZSCAN":    {"NOSCORES"},
}

// newerOption returns the option of a later server that a request has, or "".
func newerOption(name string, args []string) string {
	options, ok := newerOptions[name]
	if !ok {
		return ""
	}
	for _, arg := range args[min(3, len(args)):] {
		if i := slices.IndexFunc(options, func(word string) bool { return strings.EqualFold(arg, word) }); i >= 0 {
			return options[i]
		}
	}
	return ""
}

// fromLater says whether a request is one for a later server, or for one with modules.
func fromLater(name string, args []string) (what string, yes bool) {
	if option := newerOption(name, args); option != "" {
		return name + " " + option, true
	}
	if name == "SCRIPT" && len(args) > 1 && strings.EqualFold(args[1], "SHOW") {
		return "SCRIPT SHOW", true
	}
	return name, newer[name] || strings.Contains(name, ".") && shapes[name].arity == 0
}

// probe is a compare-and-delete or compare-and-set of a later server. Some locks try it, and on
// the error of an older server do the same with a script, as Spring Integration's does.
type probe struct {
	what, key, token string
	passed           int // scripts since
}

// mostPassed scripts of other threads may come between a probe and its stand-in.
const mostPassed = 1

// standIns are what a script calls that takes the place of a probe.
var standIns = map[string]*regexp.Regexp{
	"DELEX":    regexp.MustCompile(`(?i)['"](del|unlink)['"]`),
	"SET IFEQ": regexp.MustCompile(`(?i)['"](set|p?expire)['"]`),
}

// probed says whether a request may be a probe, and so gets the error of Redis 7.0. It counts as
// not simulated until a script has taken its place, unless its key is absent and not the lock's:
// such a request only finds out what the server can do.
func (n *node) probed(what string, args []string) bool {
	at := slices.IndexFunc(args, func(arg string) bool { return strings.EqualFold(arg, "IFEQ") })
	if standIns[what] == nil || n.session == nil || at < 2 || at == len(args)-1 {
		return false
	}
	if !n.world.traced(args[1]) && !n.db.Exists(args[1]) {
		return true
	}
	n.world.cannot(what)
	others := slices.DeleteFunc(n.session.probes, func(p *probe) bool { return p.what == what })
	n.session.probes = append(others, &probe{what: what, key: args[1], token: args[at+1]})
	return true
}

// fallsBack notes a script that does what its connection has just probed for.
func (n *node) fallsBack(source string, keys, argv []string) {
	n.session.probes = slices.DeleteFunc(n.session.probes, func(p *probe) bool {
		if slices.Contains(keys, p.key) && slices.Contains(argv, p.token) && standIns[p.what].MatchString(source) {
			n.world.spare(p.what)
			return true
		}
		p.passed++
		return p.passed > mostPassed
	})
}

func (w *World) spare(what string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !slices.Contains(w.spared, what) {
		w.spared = append(w.spared, what)
	}
}

// Unsimulated is what clients asked for and the simulator does not know, ten at
// most, in the order of first use. What became of a run after that proves nothing.
func (w *World) Unsimulated() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(w.unknown), func(what string) bool { return slices.Contains(w.spared, what) })
}
