package runner

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"syscall"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// callsService returns the port of an address, if the preparation or the check means the service by it.
func (c *Client) callsService(address string) (port int, ok bool) {
	r := c.run
	host, text, _ := net.SplitHostPort(address)
	port, _ = strconv.Atoi(text)
	if c.Worker > 0 || len(r.app.Requests) == 0 || r.InProcess || !isLocal(host) {
		return 0, false
	}
	listens := func(server *Client) bool { return server.listensOn(port) }
	return port, port == c.Port() || slices.ContainsFunc(slices.Concat(r.workers(), c.servers), listens)
}

// dialService connects the preparation or the check to the server that gets requests, or to the server with a port.
func (c *Client) dialService(port int) (net.Conn, error) {
	r := c.run
	refused := fmt.Errorf("connect to port %d: %w", port, syscall.ECONNREFUSED)
	switch {
	case c.isSetup:
		c.Unknown("the setup connects to $PORT, but it runs before the servers start. " +
			"Give that command to " + prepareName + ", which runs once they listen")
		return nil, refused
	case c.servers == nil: // the servers have been killed, because no check was known to call them
		if !c.Serves() {
			r.noteServerPrograms()
		}
		r.locked(func() { r.CheckCalls = true })
		c.Restart()
		return nil, refused
	}
	server := entranceAmong(c.servers)
	if i := slices.IndexFunc(c.servers, func(s *Client) bool { return s.listensOn(port) }); port != c.Port() && i >= 0 {
		server = c.servers[i]
	} else {
		port = server.entrancePort()
	}
	conn, err := c.dialLocal(server, port)
	if err != nil {
		c.noteTrouble("refuses its connection")
	}
	return conn, err
}

// entranceAmong chooses as [run.entrance] does, among servers that are ready.
func entranceAmong(servers []*Client) *Client {
	isWeb := func(c *Client) bool { return c.Replica(c.Worker).Program == plan.Web }
	hasUsualPort := func(c *Client) bool { return c.listensOn(c.Port()) }
	for _, isEntrance := range []func(*Client) bool{isWeb, hasUsualPort} {
		if i := slices.IndexFunc(servers, isEntrance); i >= 0 {
			return servers[i]
		}
	}
	return servers[0]
}

// noteTrouble notes that a server has failed the command.
func (c *Client) noteTrouble(what string) {
	c.run.locked(func() { c.log.trouble = cmp.Or(c.log.trouble, what) })
}

// noteStatus notes the status of a response to the command. A 503 is an answer that the handler has chosen, as when it
// finds its lock taken.
func (c *Client) noteStatus(status int) {
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	c.log.hasMetError = c.log.hasMetError || status >= http.StatusInternalServerError
	if status >= http.StatusInternalServerError && status != http.StatusServiceUnavailable {
		c.log.crash = cmp.Or(c.log.crash, fmt.Sprint("responds ", status))
	}
}

// observeCall notes the server errors that the preparation or the check gets, and the requests without a response.
func observeCall(sender, server *loopback) {
	c := sender.client
	var mu sync.Mutex
	decoder, isOpen := wire.NewDecoder(wire.HTTP), false
	sender.sent = func(b []byte) {
		mu.Lock()
		defer mu.Unlock()
		isOpen = decoder.Request(b).Text != "" || isOpen
	}
	server.sent = func(b []byte) {
		mu.Lock()
		defer mu.Unlock()
		for _, reply := range decoder.Replies(b) {
			status, _ := strconv.Atoi(reply.Text) // any other text is no error
			c.noteStatus(status)
		}
		isOpen = false
	}
	// A process closes its connections with a mutex held, under which the run's mutex must not be taken.
	ended := func() {
		mu.Lock()
		defer mu.Unlock()
		if isOpen {
			c.isUnanswered.Store(true)
		}
	}
	sender.closed, server.closed = ended, ended
}

// runCheck runs the check, with servers if it calls them. It returns false if the run proves nothing.
func (r *run) runCheck() (_ commandResult, firstAccess int, ok bool) {
	var servers []*Client
	var startup startupChanges
	if r.setting.CheckCalls {
		servers, startup = r.serversForCheck()
		defer r.killAuxiliaries(servers)
	}
	if r.isUnknown() {
		return commandResult{}, 0, false
	}
	r.locked(func() { firstAccess = len(r.Accesses) })
	check := r.command(checkCommand, servers)
	if servers == nil {
		return check, firstAccess, true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range servers {
		check.addLog(c)
	}
	if check.client.isUnanswered.Load() {
		check.trouble = cmp.Or(check.trouble, "does not respond")
	}
	// If a handler crashes without a fault and without rivals, the check does not work. In any other run, the state
	// that the workers have left is to blame. A check that passes has then seen nothing, but a failure stands.
	isLoneRun := r.Calm && r.Workers <= len(r.Team(r.Workers+1))
	if isLoneRun || check.status == 0 {
		check.trouble = cmp.Or(check.trouble, check.crash)
	}
	wasKept, hasFailed := servers[0].thawed != nil, check.trouble != "" || check.hasMetError || r.Unknown != ""
	switch {
	case r.restart.Load():
	case wasKept && !r.Calm && hasFailed: // a fault may have left it broken connections
		r.setting.restartsForCheck, r.Unknown = true, "the run is restarted"
		r.restart.Store(true)
	case r.Unknown != "":
	case check.trouble != "":
		r.Unknown = "the check calls the server, which " + check.trouble + ", so the check has judged nothing. " +
			"Let it call a handler that succeeds, and judge the response itself"
	case check.status != 0 && r.Workers > 0 && startup.affect(check.read, r.Accesses[firstAccess:]):
		r.Unknown = "no server was left for the check after a fault, and a new one has changed the checked data " +
			"while it started. Load that data in the setup or in --prepare, or let the check read it directly"
	}
	return check, firstAccess, true
}

// addLog counts what a server has read for a check. The caller holds the run's mutex.
func (check *commandResult) addLog(server *Client) {
	read := server.log.read
	check.examined = check.examined || server.log.examined || server.Requests() > 0
	check.read.tables = append(check.read.tables, read.tables...)
	check.read.anyKey = check.read.anyKey || read.anyKey
	check.read.anyTable = check.read.anyTable || read.anyTable
	check.read.files = check.read.files || read.files
	check.read.calls = check.read.calls || read.calls
}

// serversForCheck returns a kept server for each program that is a server. If any is missing, it starts new servers.
func (r *run) serversForCheck() ([]*Client, startupChanges) {
	kept := r.currentAuxiliaries()
	slices.SortFunc(kept, func(a, b *Client) int { return cmp.Or(r.faultsOf(a)-r.faultsOf(b), a.Worker-b.Worker) })
	var chosen []*Client
	programs := map[string]bool{}
	for _, c := range kept {
		if program := c.Replica(c.Worker).Program; !programs[program] && !c.Ended() {
			programs[program], chosen = true, append(chosen, c)
		}
	}
	if len(chosen) == 0 || slices.ContainsFunc(r.ServerPrograms, func(name string) bool { return !programs[name] }) {
		r.killAuxiliaries(kept)
		return r.startForCheck()
	}
	r.killAuxiliaries(slices.DeleteFunc(kept, func(c *Client) bool { return slices.Contains(chosen, c) }))
	for _, c := range chosen {
		close(c.thawed)
	}
	return chosen, startupChanges{}
}

// faultsOf returns how many faults the plan has for a worker.
func (r *run) faultsOf(c *Client) (n int) {
	for _, f := range r.plan.Faults {
		if f.Worker == c.Worker {
			n++
		}
	}
	return n
}

// startupChanges is the data that servers have changed while they started.
type startupChanges struct {
	keys   map[trace.Location]bool
	tables []string
	files  bool
}

// startForCheck starts new servers. What they read while they start is not read for the check.
func (r *run) startForCheck() ([]*Client, startupChanges) {
	var firstAccess int
	r.locked(func() { firstAccess = len(r.Accesses) })
	files := r.hashDir()
	servers := r.startAuxiliaries()
	changes := startupChanges{keys: map[trace.Location]bool{}, files: r.hashDir() != files}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range r.Accesses[firstAccess:] {
		if !a.Verb.Has(trace.Read | trace.Expired) {
			changes.keys[a.Location] = true
		}
	}
	for _, c := range servers {
		changes.tables = append(changes.tables, c.log.written...)
		c.log = commandLog{}
		c.requests.Store(0)
	}
	return servers, changes
}

// affect reports whether a check has read any of the changed data.
func (s startupChanges) affect(read readSet, accesses []trace.Access) bool {
	return (s.files && read.files) ||
		slices.ContainsFunc(accesses, func(a trace.Access) bool { return s.keys[a.Location] }) ||
		slices.ContainsFunc(read.tables, func(table string) bool { return slices.Contains(s.tables, table) })
}
