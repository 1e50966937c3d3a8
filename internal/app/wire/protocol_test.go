package wire

import (
	"slices"
	"strconv"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// missingParts returns what an entry of the table lacks.
func missingParts(p *Protocol) (missing []string) {
	require := func(isPresent bool, part string) {
		if !isPresent {
			missing = append(missing, part)
		}
	}
	require(p.Name != "" && Lookup(p.Name) == p, "a name of its own")
	require(p.Title != "", "a title")
	require(p.newDecoder != nil, "a decoder")
	hasConversation := slices.ContainsFunc(conversations(), func(c conversation) bool { return c.protocol == p.Name })
	require(hasConversation, "a test of its decoder in conversations")
	if p.Name == Redis { // its server is simulated
		return missing
	}

	isShadowed := func(scheme string) bool { return ForScheme(scheme) != p }
	require(len(p.Schemes) > 0 && !slices.ContainsFunc(p.Schemes, isShadowed), "URL schemes of its own")
	port, err := strconv.ParseUint(p.Port, 10, 16)
	require(err == nil && port > 0, "a default port")
	require(p.NewFramer != nil, "a framer")
	hasDialog := slices.ContainsFunc(dialogs, func(d dialog) bool { return d.protocol == p.Name })
	require(hasDialog, "a test of its framer in dialogs")
	require(p.newHandshake == nil || p.isSessionControl != nil, "isSessionControl for its login")

	kind := trace.Kind(p.Name)
	require(kind.IsSQL() != kind.IsCall(), "either the trait sql or the trait call in trace/event.go")
	require(!kind.IsSQL() || p.outcome != nil, "the outcomes of its statements")
	require(!kind.IsSQL() || p.Locks != nil, "a lock monitor")
	if m := p.Locks; m != nil {
		require(len(m.Drivers) > 0 && m.Package != "", "the drivers of its lock monitor")
		require(m.Source != nil && m.Waits != nil, "the functions of its lock monitor")
		require(p.isCancellation != nil && p.namesSession != nil, "isCancellation and namesSession")
	}
	if p.NewFramer != nil {
		_, isClocked := p.NewFramer(framing.Server{}).(ClockedFramer)
		require(isClocked == kind.CanRewriteClock(), "both or neither of a ClockedFramer and the trait rewritableClock")
	}
	return missing
}

func TestEveryProtocolIsComplete(t *testing.T) {
	for _, p := range protocols {
		for _, part := range missingParts(p) {
			t.Errorf("the protocol %q needs %s", p.Name, part)
		}
	}
}

// The network finds these abilities by type assertions, so a changed signature would lose one without an error.
var (
	_ framing.Notifier = (*postgresFramer)(nil)
	_ Translator       = (*postgresFramer)(nil)
	_ framing.Streamer = (*httpFramer)(nil)
)
