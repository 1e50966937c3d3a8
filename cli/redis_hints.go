package cli

import "strings"

// redisErrorHint returns the remedy for an error reply from a Redis server, or "" if it knows
// none. variable is the environment variable that can supply the password.
func redisErrorHint(err error, variable string) string {
	const wrong = "check the user name and password"
	for _, r := range []struct{ says, do string }{
		{"NOAUTH", "put the server's password in the address, or set " + variable},
		{"WRONGPASS", wrong},
		{"invalid password", wrong}, // before Redis 6
		{"without any password", "remove the password: the server does not require one"},
		{"NOPERM", "grant the user permission for this command with ACL SETUSER"},
		{"DB index", "use a database number that exists on the server (they start at 0)"},
		{"LOADING", "wait until the server has loaded its data"},
		{"READONLY", "use the primary's address: this server is a replica"},
		{"unknown command 'PTTL'", "use the primary's address: this may be a sentinel, which names it in SENTINEL MASTERS"},
		{"OOM", "increase the server's maxmemory, or use another server"},
	} {
		if strings.Contains(err.Error(), r.says) {
			return r.do
		}
	}
	return ""
}
