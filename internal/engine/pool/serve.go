package pool

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"
)

// Serve is the worker's side: it answers each request from in with one line on out, until in ends.
func Serve[Request, Response any](in io.Reader, out io.Writer, handle func(Request) (Response, error)) error {
	defer enlargeStacks()()
	reader, encoder := bufio.NewReaderSize(in, 1<<16), json.NewEncoder(out)
	for {
		line, err := reader.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		var request Request
		if err := json.Unmarshal(line, &request); err != nil {
			return fmt.Errorf("read a job: %w", err) // without the line, which may hold passwords
		}
		response, err := handle(request)
		if err == nil {
			err = encoder.Encode(response)
		}
		if err != nil {
			return err
		}
	}
}

// File descriptors of an embedded worker. The ExtraFiles of its command follow them.
const (
	requestsFD  = 3
	responsesFD = 4
)

// orphanTimeout is how long a job may go on after the parent has gone. One that hangs would keep its worker for ever.
const orphanTimeout = 10 * time.Second

// Embedded tells the parent that this process is ready, and calls serve with the files of an
// embedded worker. The context of serve is canceled when the parent closes the input or dies.
func Embedded(ctx context.Context, serve func(ctx context.Context, in io.Reader, out io.Writer) error) error {
	syscall.CloseOnExec(requestsFD) // processes that this one starts must not keep them open
	syscall.CloseOnExec(responsesFD)
	requests, responses := os.NewFile(requestsFD, "requests"), os.NewFile(responsesFD, "responses")
	defer responses.Close()
	if _, err := responses.WriteString("ready\n"); err != nil {
		return fmt.Errorf("%s was not started as a worker: %w", os.Args[0], err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	in, forward := io.Pipe()
	served := make(chan struct{})
	defer close(served)
	go func() { // ends with the input
		defer requests.Close()
		_, err := io.Copy(forward, requests)
		cancel()
		_ = forward.CloseWithError(err) // it never fails
		select {
		case <-served:
		case <-time.After(orphanTimeout):
			if self, err := os.FindProcess(os.Getpid()); err == nil {
				_ = self.Kill() // its servers and clients end with it
			}
		}
	}()
	return serve(ctx, in, responses)
}
