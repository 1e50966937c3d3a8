package sim

import (
	"regexp"
	"slices"
	"strings"
)

// A request that the simulator cannot answer as Redis would gets a distinctive error, and the run then
// proves nothing. An invented reply would be mistaken for Redis's, and the lock would be blamed for the
// consequences.

// maxUnsimulated bounds the list of unsimulated features that a run records.
const maxUnsimulated = 10

// unsimulated rejects a feature that a client or a script requested, such as "CLIENT PAUSE".
func (n *node) unsimulated(peer *replyWriter, what string) {
	fail(peer, n.world.recordUnsimulated(what))
}

// recordUnsimulated records the use of an unsimulated feature and returns its error message.
func (w *World) recordUnsimulated(what string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.unknown) < maxUnsimulated && !slices.Contains(w.unknown, what) {
		w.unknown = append(w.unknown, what)
	}
	return "ERR the simulator does not know " + what
}

// newerCommands are commands of newer Redis and Valkey servers on which a lock may be built. Redis 7.0
// rejects them as unknown, but users of such a lock run a newer server, so they count as not simulated.
// Commands that clients use for feature detection are not listed.
var newerCommands = map[string]bool{
	"DELEX": true, "DELIFEQ": true, "DIGEST": true, "MSETEX": true, "WAITAOF": true,
	"HEXPIRE": true, "HPEXPIRE": true, "HEXPIREAT": true, "HPEXPIREAT": true, "HTTL": true, "HPTTL": true, "HEXPIRETIME": true, "HPEXPIRETIME": true,
	"HPERSIST": true, "HSETEX": true, "HGETEX": true, "HGETDEL": true,
	"XACKDEL": true, "XDELEX": true, "XNACK": true, "XCFGSET": true, "COMMANDLOG": true,
	"VADD": true, "VCARD": true, "VDIM": true, "VEMB": true, "VGETATTR": true, "VINFO": true, "VISMEMBER": true, "VLINKS": true,
	"VRANDMEMBER": true, "VREM": true, "VSETATTR": true, "VSIM": true,
}

// newerOptions are options that newer servers add to commands of Redis 7.0. All of them come after the
// key and one more argument.
var newerOptions = map[string][]string{
	"SET":      {"IFEQ", "IFNE", "IFDEQ", "IFDNE"},
	"ZRANK":    {"WITHSCORE"},
	"ZREVRANK": {"WITHSCORE"},
	"HSCAN":    {"NOVALUES"},
	"ZSCAN":    {"NOSCORES"},
}

// newerOption returns the request's option that needs a newer server, or "".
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

// needsNewerServer reports whether a request needs a newer server or a module, and names the feature.
func needsNewerServer(name string, args []string) (what string, yes bool) {
	if option := newerOption(name, args); option != "" {
		return name + " " + option, true
	}
	if name == "SCRIPT" && len(args) > 1 && strings.EqualFold(args[1], "SHOW") {
		return "SCRIPT SHOW", true
	}
	return name, newerCommands[name] || strings.Contains(name, ".") && commandSpecs[name].arity == 0
}

// probe is a compare-and-delete or compare-and-set of a newer server. Some locks, such as Spring
// Integration's, try it first and fall back to a script if the server returns an error.
type probe struct {
	what, key, token string
	passed           int // scripts run since the probe
}

// maxScriptsBetween is how many scripts of other threads may run between a probe and its fallback.
const maxScriptsBetween = 1

// fallbackPatterns match the source of a script that is the fallback for a probe.
var fallbackPatterns = map[string]*regexp.Regexp{
	"DELEX":    regexp.MustCompile(`(?i)['"](del|unlink)['"]`),
	"SET IFEQ": regexp.MustCompile(`(?i)['"](set|p?expire)['"]`),
}

// probed reports whether a request may be a probe, and so gets the error of Redis 7.0. It counts as not
// simulated until a fallback script follows, unless its key is absent and not the lock's: such a request
// is only feature detection.
func (n *node) probed(what string, args []string) bool {
	at := slices.IndexFunc(args, func(arg string) bool { return strings.EqualFold(arg, "IFEQ") })
	if fallbackPatterns[what] == nil || n.session == nil || at < 2 || at == len(args)-1 {
		return false
	}
	if !n.world.traced(args[1]) && !n.db.Exists(args[1]) {
		return true
	}
	n.world.recordUnsimulated(what)
	others := slices.DeleteFunc(n.session.probes, func(p *probe) bool { return p.what == what })
	n.session.probes = append(others, &probe{what: what, key: args[1], token: args[at+1]})
	return true
}

// detectFallback records whether a script is the fallback for a recent probe on its connection.
func (n *node) detectFallback(source string, keys, argv []string) {
	n.session.probes = slices.DeleteFunc(n.session.probes, func(p *probe) bool {
		if slices.Contains(keys, p.key) && slices.Contains(argv, p.token) && fallbackPatterns[p.what].MatchString(source) {
			n.world.recordFallback(p.what)
			return true
		}
		p.passed++
		return p.passed > maxScriptsBetween
	})
}

func (w *World) recordFallback(what string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !slices.Contains(w.withFallback, what) {
		w.withFallback = append(w.withFallback, what)
	}
}

// Unsimulated returns the unsimulated features that clients requested: at most ten, in order of first
// use. The rest of a run after such a request proves nothing.
func (w *World) Unsimulated() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(w.unknown), func(what string) bool { return slices.Contains(w.withFallback, what) })
}
