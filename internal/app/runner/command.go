package runner

import (
	"cmp"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func (r *run) runSetup() error {
	if r.app.Setup == nil {
		return nil
	}
	r.locked(func() { r.SetupBegan = time.Since(trace.Epoch).Truncate(time.Microsecond) })
	result := r.command(setupCommand, nil)
	r.remarkSQLErrors(result.output)
	if result.status == 0 || r.isUnknown() {
		return nil
	}
	name := "the setup"
	if r.setting.migrates() {
		name = r.setting.CommandName()
	}
	return r.failure(name, result)
}

// noteStartingData notes the files that the workers find.
func (r *run) noteStartingData() {
	if r.Calm {
		r.startingData = r.hashDir()
	}
}

// failure returns the error of a command that the run depends on.
func (r *run) failure(name string, result commandResult) error {
	message := r.setting.WithDirections(format.OneLine(format.Excerpt(result.output)))
	message = cmp.Or(message, "it printed nothing")
	return fmt.Errorf("%s failed with exit status %d: %s", name, result.status, message)
}

// commandTimeout is the virtual time that the setup, the preparation and the check may take.
const commandTimeout = 10 * time.Minute

// commandResult is what such a command has done.
type commandResult struct {
	commandLog
	client *Client
	status int
}

// commandKind specifies which of them a command is.
type commandKind int

const (
	checkCommand commandKind = iota
	setupCommand
	prepareCommand
)

// command runs a command that may call some servers.
func (r *run) command(kind commandKind, servers []*Client) commandResult {
	c, actor := r.newClient(0, commandNumber), r.app.Check
	c.servers = servers
	switch kind {
	case setupCommand:
		c.isSetup, actor = true, r.app.Setup
	case prepareCommand:
		c.prepares, actor = true, r.app.Prepare
	}
	instance := c.start(actor)
	c.sleep(commandTimeout)
	if !c.Ended() {
		advice := "it must close its connections and exit"
		if c.prepares {
			advice += ", and can wait only for programs that listen"
		}
		c.Unable(c.CommandName() + " has not ended after 10 minutes of virtual time; " + advice)
	}
	instance.Kill()
	exit := c.wait()
	if exit.Status != 0 {
		r.failedCommand = actor
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return commandResult{commandLog: c.log, client: c, status: exit.Status}
}
