// Runtime does what is hard for a program whose system calls are intercepted. Each argument names a
// case, which prints "ok NAME" or panics. It needs only the standard library of Go 1.24.
package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/pprof"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

var cases = map[string]func(){
	"clock": clock, "nil": nilPointer, "spins": spins, "blocking": blockingRead, "threads": threads,
	"processors": processors, "profile": profile, "signal": ownSignal, "setuid": allThreadsCall,
	"file": file, "server": ownServer, "names": hostNames, "children": children, "sigchld": childSignal,
	"guard": guardedChildren, "dial": dial, "random": random, "located": located,
	"paused": paused, "terminated": terminated,
}

func main() {
	for _, name := range os.Args[1:] {
		cases[name]()
		fmt.Println("ok", name)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func assert(holds bool, details ...any) {
	if !holds {
		panic(fmt.Sprintln(details...))
	}
}

func later(f func()) { time.AfterFunc(time.Millisecond, f) }

func inParallel(n int, f func(i int)) {
	var running sync.WaitGroup
	for i := range n {
		running.Add(1)
		go func() {
			defer running.Done()
			f(i)
		}()
	}
	running.Wait()
}

func clock() {
	began := time.Now()
	time.Sleep(2 * time.Second)
	assert(began.UTC().Format(time.DateOnly) == "2026-01-01", "the date is", began)
	assert(time.Since(began).Round(time.Millisecond) == 2*time.Second, "it slept", time.Since(began))
}

func nilPointer() {
	defer func() { _ = recover().(runtime.Error) }()
	var p *int
	*p = 1
}

func spins() {
	for began := time.Now(); time.Since(began) < time.Millisecond; {
	}
	var done atomic.Bool
	later(func() { done.Store(true) })
	for !done.Load() {
		runtime.Gosched()
	}
}

// Only the runtime's monitor thread lets the timer run while the goroutine is in its system call.
func blockingRead() {
	var pipe [2]int
	check(syscall.Pipe(pipe[:]))
	later(func() { must(syscall.Write(pipe[1], []byte("x"))) })
	must(syscall.Read(pipe[0], make([]byte, 1)))
}

func threads() {
	inParallel(20, func(int) {
		runtime.LockOSThread() // the thread ends with the goroutine
		time.Sleep(time.Millisecond)
	})
}

func processors() {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4))
	inParallel(8, func(int) {
		runtime.GC()
		time.Sleep(time.Millisecond)
	})
}

func profile() {
	check(pprof.StartCPUProfile(io.Discard))
	time.Sleep(time.Second)
	pprof.StopCPUProfile()
}

func ownSignal() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGUSR1)
	check(syscall.Kill(os.Getpid(), syscall.SIGUSR1))
	<-signals
}

// paused expects a clock that is a day ahead, and a pause.
func paused() {
	began := time.Now()
	assert(began.UTC().Format(time.DateOnly) == "2026-01-02", "the date is", began)
	connect("localhost:6379").call("GET key")
	assert(time.Since(began).Round(time.Second) == 5*time.Second, "it was paused for", time.Since(began))
}

func terminated() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	connect("localhost:6379").call("GET key")
	<-signals
}

// Each thread repeats the call in the handler of a signal. With cgo the call is not available.
func allThreadsCall() {
	_, _, errno := syscall.AllThreadsSyscall(syscall.SYS_SETUID, uintptr(os.Getuid()), 0, 0)
	assert(errno == 0 || errno == syscall.ENOTSUP, errno)
}

func file() {
	path := filepath.Join(os.Getenv("HOLDFAST_DIR"), os.Getenv("HOLDFAST_WORKER"))
	check(os.WriteFile(path+".new", []byte("x"), 0o600))
	check(os.Rename(path+".new", path))
	written := must(os.Stat(path)).ModTime()
	assert(time.Since(written).Abs() < time.Second, "the file was written at", written)
}

func ownServer() {
	body := bytes.Repeat([]byte("x"), 1<<20)
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	go http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write(body) }))
	response := must(http.Get("http://" + listener.Addr().String()))
	assert(bytes.Equal(must(io.ReadAll(response.Body)), body), "the body has changed")
}

func hostNames() { assert(connect("cache.internal:6379").call("PING") == "+PONG") }

func children() {
	assert(string(must(exec.Command(must(os.Executable()), "clock").Output())) == "ok clock\n")
	assert(string(must(exec.Command("/proc/self/exe", "clock").Output())) == "ok clock\n")
	assert(string(must(exec.Command("date", "-u", "+%F").Output())) == "2026-01-01\n")
	assert(errors.Is(exec.Command("/nonexistent").Run(), os.ErrNotExist))
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	assert(exec.CommandContext(ctx, "sleep", "100").Run() != nil, "the child was not killed")
}

func childSignal() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGCHLD)
	defer signal.Stop(signals)
	child := exec.Command("sleep", "1")
	check(child.Start())
	<-signals
	check(child.Wait())
}

// These children lack the preload library. They must run, and must not reach the address in DIAL.
func guardedChildren() {
	self, address := must(os.Executable()), os.ExpandEnv("DIAL=$DIAL")
	cleared := exec.Command(self, "dial")
	cleared.Env = []string{address, "LD_PRELOAD="}
	behindShell := exec.Command("env", "-i", "LD_PRELOAD=", address, "sh", "-c", `"$0" dial`, self)
	for _, child := range []*exec.Cmd{cleared, behindShell} {
		out, err := child.CombinedOutput()
		assert(err != nil && strings.Contains(string(out), "network is unreachable"), err, string(out))
	}
}

func dial() { must(net.Dial("tcp", os.ExpandEnv("$DIAL"))) }

// here returns the line of its caller.
func here() string {
	_, file, line, _ := runtime.Caller(1)
	return fmt.Sprintf("%s:%d", filepath.Base(file), line)
}

// located names in each request the line that it counts for.
func located() {
	conn := must(net.Dial("tcp", "localhost:6379"))
	fmt.Fprintf(conn, "GET %s\r\n", here())
	must(bufio.NewReader(conn).ReadString('\n'))
	delegate(conn, "GET "+here(), func() {})
	delegate(conn, "GET background", func() { time.Sleep(time.Second) })
}
