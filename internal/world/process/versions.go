package process

import (
	"os/exec"
	"regexp"
	"strconv"
)

// The oldest supported server is Redis 6.2. The worlds avoid newer features, such as CLUSTER
// ADDSLOTSRANGE, cluster-port and several words in one command-line argument. These differences remain:
//
//	from    what                            without it
//	7.0     PEXPIRETIME                     PTTL and TIME, for all versions: timeLeft
//	7.0     bind-source-addr                callers are found by their sockets: hasBindSourceAddr
//	7.0     SENTINEL DEBUG sets periods     a longer down-after time: sentinelServer.started
//	7.0     small hashes are listpacks      ziplists: keyspace.Undump
//	7.4     fields of a hash expire         no field expires: keyspace.Key.Lapse
//
// The key positions of commands are queried from each server: keyspace.PositionsOf.

// versionText matches the major version in the --version output of Redis and Valkey.
var versionText = regexp.MustCompile(` v=(\d+)\.`)

// hasBindSourceAddr reports whether a server has the setting bind-source-addr.
func hasBindSourceAddr(server string) bool {
	out, err := exec.Command(server, "--version").Output()
	found := versionText.FindSubmatch(out)
	if err != nil || found == nil {
		return false
	}
	major, err := strconv.Atoi(string(found[1]))
	return err == nil && major >= 7
}
