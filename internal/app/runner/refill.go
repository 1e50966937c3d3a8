package runner

import (
	"bytes"
	"regexp"
	"slices"
	"time"
)

// The workers of a program that never ends may have emptied its queue, so the setup runs again before a probe. It
// must give the probe work, but must not remove or replace what a fault has left behind.

// refill waits until the given time, and runs the setup again so that the next probe finds work. The setup cannot
// change the keys in spared or in [trace.Calibration.Pools]; see [run.spareState]. A failure of the setup is ignored,
// because the probe then only has less to do.
func (r *run) refill(at time.Duration, spared ...string) {
	if r.app.Setup == nil || !r.setting.Workload.Loops() {
		return
	}
	time.Sleep(at - r.now())
	r.record(note(0, 0, "the setup runs again"))
	r.spared.Store(new(slices.Concat(r.setting.Pools, spared)))
	defer r.spared.Store(nil)
	r.command(setupCommand, nil)
}

// flush matches a command that deletes all keys.
var flush = regexp.MustCompile(`(?i)\*1\r\n\$[78]\r\nFLUSH(?:ALL|DB)\r\n|` +
	`\*2\r\n\$[78]\r\nFLUSH(?:ALL|DB)\r\n\$[45]\r\nA?SYNC\r\n`)

// noFlush has no effect, and the reply of a flush.
const noFlush = "*1\r\n$7\r\nUNWATCH\r\n"

// spareState returns the bytes of a command's request for the server. A repeated setup flushes nothing, and uses
// decoys in place of the spared keys.
func (r *run) spareState(request []byte) []byte {
	spared := r.spared.Load()
	if spared == nil {
		return request
	}
	for _, name := range *spared {
		request = bytes.ReplaceAll(request, bulkString(name), bulkString(decoyOf(name)))
	}
	return flush.ReplaceAllLiteral(request, []byte(noFlush))
}
