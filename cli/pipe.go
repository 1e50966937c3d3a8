package cli

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"syscall"
)

// outliveReader keeps the program running if the reader of its output leaves, as head does. The command then stores its
// result and has its usual exit code.
func outliveReader() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) }

// endWithReader undoes [outliveReader], for a command that only prints, and may do so forever.
func endWithReader() { signal.Reset(syscall.SIGPIPE) }

// pipe is an output that discards what is written after its reader has left.
type pipe struct{ file *os.File }

// Write implements [io.Writer].
func (p pipe) Write(b []byte) (int, error) {
	n, err := p.file.Write(b)
	if errors.Is(err, syscall.EPIPE) {
		return len(b), nil
	}
	return n, err
}

// asOutput returns a [pipe] if f has a reader that can leave, and otherwise f, which may be a terminal.
func asOutput(f *os.File) io.Writer {
	if info, err := f.Stat(); err == nil && info.Mode()&(fs.ModeNamedPipe|fs.ModeSocket) != 0 {
		return pipe{f}
	}
	return f
}
