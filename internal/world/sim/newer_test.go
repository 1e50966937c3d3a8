package sim

import (
	"slices"
	"strings"
	"testing"
)

// TestFeaturesOfLaterServers: what a later server may run is reported by name. A request that
// fails on every server is not, and neither is the probing of a client that connects.
func TestFeaturesOfLaterServers(t *testing.T) {
	eval := func(script string) []string { return []string{"EVAL", script, "0"} }
	for _, c := range []struct {
		request []string
		want    string
	}{
		{eval("return server.call('get', 'k')"), "server.call"},
		{eval("return server['pcall']('get', 'k')"), "server.pcall"},
		{eval("local s = server return s.call('get', 'k')"), "server"},
		{eval("return _G.server.call('get', 'k')"), "server"},
		{eval("return pcall(function() return os.clock() end)"), "os.clock"},
		{eval("return loadstring('return os.clock()')()"), "os.clock"},
		{eval("return redis.SERVER_NAME .. ''"), "redis.SERVER_NAME"},
		{eval("local r = redis return r.VALKEY_VERSION_NUM > 0"), "redis.VALKEY_VERSION_NUM"},
		{eval("redis.call('hset', 'h', 'a', 1) return redis.pcall('hscan', 'h', 0, 'novalues')"), "HSCAN NOVALUES"},
		{eval("return redis.pcall('increx', 'k')"), "INCREX"},
		{eval("return redis.acl_check_cmd('future', 'k')"), "FUTURE"},
		{strings.Fields("ARGET a 0"), "ARGET"},
		{strings.Fields("JSON.GET k"), "JSON.GET"},
		{strings.Fields("CLIENT NO-TOUCH ON"), ""},
		{strings.Fields("CLIENT FUTURE ON"), ""},
		{strings.Fields("SENTINEL MASTERS"), ""},
		{strings.Fields("FUTURE"), ""},
		{strings.Fields("future k"), "FUTURE"},
		{[]string{"\x16\x03", "k"}, ""},
		{strings.Fields("EXEC IFEQ k token"), "EXEC IFEQ"},
		{strings.Fields("SET k token IFEQ other FUTURE"), "SET FUTURE"},
		{strings.Fields("SET k token NX XX"), ""},
		{strings.Fields("SET k token NX PX"), ""},
		{strings.Fields("SET k token PX None"), ""},
		{strings.Fields("PEXPIRE k 10 FUTURE"), "PEXPIRE FUTURE"},
		{strings.Fields("LPOS k v FUTURE 1"), "LPOS FUTURE"},
		{strings.Fields("XREAD MAXCOUNT 1 STREAMS s 0"), "XREAD MAXCOUNT STREAMS"},
		{strings.Fields("SETNX k token 10"), ""},
		{strings.Fields("AUTH user secret more"), ""},
		{strings.Fields("XADD s MAXLEN 5 ACKED * f v"), "XADD ACKED"},
		{strings.Fields("XADD s * state acked"), ""},
		{strings.Fields("XTRIM s MAXLEN 5 DELREF"), "XTRIM DELREF"},
		{strings.Fields("XREAD STREAMS s +"), "XREAD with the ID +"},
		{strings.Fields("XREADGROUP GROUP g c CLAIM 5 STREAMS s >"), "XREADGROUP CLAIM"},
		{strings.Fields("ZUNION 1 z AGGREGATE COUNT"), "ZUNION AGGREGATE COUNT"},
		{strings.Fields("CLIENT SETINFO LIB-NAME x"), ""},
		{strings.Fields("CLIENT CAPA redirect"), ""},
		{strings.Fields("DELEX k IFEQ v"), ""},
		{eval("redis.call('zadd', 'z', 1, 'a') return redis.call('zscan', 'z', 0, 'noscores')"), "ZSCAN NOSCORES"},
		{strings.Fields("SCRIPT SHOW abc"), "SCRIPT SHOW"},
		{strings.Fields("XDELEX s IDS 1 0-1"), "XDELEX"},
		{strings.Fields("ZRANK z a WITHSCORE"), ""},
		{eval("local server = redis return server.call('get', 'k')"), ""},
		{eval("return os.time()"), ""},
		{eval("return tokn"), ""},
		{eval("return redis.cal('get', 'k')"), ""},
	} {
		inTracedWorld(t, single(1), func(s testWorld) {
			reply := s.byName["n1"].newSession("c1").feed(string(encode(c.request))).reply
			if got := s.Unsimulated(); !slices.Equal(got, slices.DeleteFunc([]string{c.want}, func(s string) bool { return s == "" })) {
				t.Errorf("%q: reported %q, want %q; the reply was %q", c.request, got, c.want, reply)
			}
		})
	}
}
