package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"

	"github.com/holdfast-io/holdfast/checker/judge"
)

var errDiskFull = errors.New("stopped, because the disk is full or limits the size of a file")

// stopAtFullDisk cancels a command if a run could not be stored for lack of space, since no further run could be.
// The error has come from a worker process, so only its text is left.
func stopAtFullDisk(r judge.Run, stop context.CancelCauseFunc) {
	isCause := func(errno syscall.Errno) bool { return strings.Contains(r.Error, errno.Error()) }
	if slices.ContainsFunc([]syscall.Errno{syscall.ENOSPC, syscall.EDQUOT, syscall.EFBIG}, isCause) {
		stop(errDiskFull)
	}
}

// explainFullDisk prints why the command has stopped, if [stopAtFullDisk] has canceled ctx.
func explainFullDisk(ctx context.Context, io streams) {
	if errors.Is(context.Cause(ctx), errDiskFull) {
		fmt.Fprintf(io.err, "holdfast: %v\nTry: free some disk space, and run the same command again\n", errDiskFull)
	}
}
