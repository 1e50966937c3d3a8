package sim

import (
	"slices"
	"strings"
	"testing"
)

// TestFeaturesOfLaterServers: what Valkey or Redis 7.2 to 8 would run is reported by name. A
// script that fails on every server is not.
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
		{eval("return redis.call('zrank', 'z', 'a', 'withscore')"), "ZRANK WITHSCORE"},
		{eval("return redis.pcall('hscan', 'h', 0, 'novalues')"), "HSCAN NOVALUES"},
		{eval("return redis.call('hpexpire', 'h', 1, 'fields', 1, 'a')"), "HPEXPIRE"},
		{eval("return redis.acl_check_cmd('delex', 'k')"), "DELEX"},
		{strings.Fields("ZREVRANK z a WITHSCORE"), "ZREVRANK WITHSCORE"},
		{strings.Fields("ZSCAN z 0 COUNT 5 NOSCORES"), "ZSCAN NOSCORES"},
		{strings.Fields("SCRIPT SHOW abc"), "SCRIPT SHOW"},
		{strings.Fields("XDELEX s IDS 1 0-1"), "XDELEX"},
		{strings.Fields("ZRANK z withscore"), ""},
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
