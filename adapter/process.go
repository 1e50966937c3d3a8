package adapter

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/holdfast-io/holdfast/adapter/virtual"
	"github.com/holdfast-io/holdfast/internal/servers/relay"
	"github.com/holdfast-io/holdfast/internal/system/child"
)

// process is an adapter in real time. It belongs to the process group of this program, so
// that a client which is stopped stops with its adapter.
type process struct {
	cmd    *exec.Cmd
	in     io.WriteCloser
	words  virtual.LastWords
	ended  <-chan struct{}
	read   sync.WaitGroup
	relays []*relay.Relay
}

// mostLine and mostOutput are what an adapter may write in a line, and in a run.
const (
	mostLine   = 64 << 10
	mostOutput = 8 << 20
)

// startProcess starts a command that writes its lines to heard, and tells over why it ended.
func startProcess(f *File, env []string, heard func(string), over func(error)) (*process, error) {
	args := f.arguments()
	p := &process{cmd: exec.Command(args[0], args[1:]...)}
	if strings.Contains(args[0], "/") && !filepath.IsAbs(args[0]) {
		p.cmd.Path, p.cmd.Err = filepath.Join(f.dir, args[0]), nil
	}
	p.words.Redact = f.secrets.Redact
	p.cmd.Dir, p.cmd.Stderr, p.cmd.WaitDelay = f.dir, &p.words, time.Second
	p.cmd.Env = append(p.cmd.Environ(), env...)
	in, err := p.cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	// A pipe of our own: the command's would be closed before all of it was read.
	out, w, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, in.Close())
	}
	p.in, p.cmd.Stdout = in, w
	p.ended, err = child.Start(p.cmd, syscall.SIGKILL)
	_ = w.Close() // the adapter has its own
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start the adapter: %w", err), out.Close())
	}
	p.read.Go(func() {
		<-p.ended
		_ = out.SetReadDeadline(time.Now().Add(leaving)) // a child of it may hold the pipe open
	})
	p.read.Go(func() {
		why := listen(out, heard)
		_ = out.Close() // whatever else it writes
		if why == nil {
			why = p.silent()
		}
		over(why)
	})
	return p, nil
}

// silent is why there are no more lines.
func (p *process) silent() error {
	select {
	case <-p.ended:
		return fmt.Errorf("it exited unexpectedly (%v)%s", p.cmd.ProcessState, &p.words)
	case <-time.After(p.cmd.WaitDelay + leaving):
		return fmt.Errorf("%s%s", virtual.Mute, &p.words)
	}
}

// listen hands on lines until there are no more; the error is of too many.
func listen(out io.Reader, heard func(string)) error {
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, mostLine)
	for total := 0; lines.Scan(); {
		if total += len(lines.Bytes()) + 1; total > mostOutput {
			return fmt.Errorf("it wrote too much output: more than %d bytes", mostOutput)
		}
		heard(lines.Text())
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("it wrote too much output: a line has more than %d bytes", mostLine)
	}
	return nil
}

// Computes says that a call is under way in real time, and that the adapter runs or wants to.
func (l *lock) Computes() bool {
	p, real := l.program.(*process)
	return real && l.isCalling() && virtual.Awake(p.cmd.Process.Pid)
}

// Send implements program.
func (p *process) Send(line string) {
	_, _ = io.WriteString(p.in, line+"\n") // one that has ended is told of elsewhere
}

// leaving is how long an adapter may take to end by itself.
const leaving = time.Second

// Close implements program: the adapter ends with its input, or is ended.
func (p *process) Close() {
	_ = p.in.Close()
	timer := time.AfterFunc(leaving, func() { _ = p.cmd.Process.Kill() })
	<-p.ended
	timer.Stop()
	p.read.Wait()
	for _, r := range p.relays {
		r.Close()
	}
}
