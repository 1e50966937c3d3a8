package subprocess

import (
	"fmt"
	"html"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// threadDumps locates the requests of a JVM. At each write, the preload library logs the writing
// thread and asks for a thread dump, which the JVM makes when that thread next waits.
type threadDumps struct {
	dumpLog, writeLog tail
	// writes and dumps have not been matched yet. The nth dump belongs to the nth write.
	writes []jvmWrite
	dumps  []string
	// threads are those of the previous dump, by ID.
	threads map[int64]*jvmThread
	// last is the location of the latest writes, and requests is how many they can account for.
	last     string
	requests int
	// unnamed counts the requests whose line is known, but not their thread.
	unnamed int
}

// jvmWrite is a write to a connection, or with a negative descriptor an access to a file.
type jvmWrite struct {
	at         time.Duration
	fd, thread int64
}

// jvmThread is a thread in a dump.
type jvmThread struct {
	name, stack string
	call        jvmCall
	// active is when it was last seen to begin a call, or to have a request sent for one.
	active time.Duration
}

// tail reads a file that grows.
type tail struct {
	path   string
	offset int64
}

// next returns what has been appended since the previous call.
func (t *tail) next() string {
	f, err := os.Open(t.path)
	if err != nil {
		return "" // it is no JVM
	}
	defer f.Close()
	text, _ := io.ReadAll(io.NewSectionReader(f, t.offset, 1<<30)) // a part is as good as it gets
	t.offset += int64(len(text))
	return string(text)
}

// nowhere is the location of a request whose line is not known.
const nowhere = "-\t"

// location returns the location of the request that the JVM has just made.
func (d *threadDumps) location() string {
	d.add(d.writeLog.next(), d.dumpLog.next())
	if d.writeLog.offset == 0 {
		return ""
	}
	if len(d.writes) > 0 || d.requests == 0 { // its dump is late, or another process has made it
		return nowhere
	}
	d.requests--
	if strings.HasPrefix(d.last, "\t") { // it must not pass for the thread of any other request
		d.unnamed++
		return fmt.Sprint(d.unnamed, "?", d.last)
	}
	return d.last
}

// add takes the new text of both logs, and locates the writes of each instant that has its dumps.
func (d *threadDumps) add(writes, dumps string) {
	for line := range strings.Lines(writes) {
		var w jvmWrite
		if _, err := fmt.Sscan(line, &w.at, &w.fd, &w.thread); err == nil {
			d.writes = append(d.writes, w)
		}
	}
	d.dumps = append(d.dumps, strings.Split(dumps, "Full thread dump")[1:]...)
	for len(d.writes) > 0 {
		n := 1
		for n < len(d.writes) && d.writes[n].at == d.writes[0].at {
			n++
		}
		if n > len(d.dumps) {
			return
		}
		d.update(html.UnescapeString(d.dumps[n-1]), d.writes[0].at) // the log is XML
		sources := distinct(d.writes[:n])
		d.last, d.requests = d.attribute(sources), len(sources)
		d.writes, d.dumps = d.writes[n:], d.dumps[n:]
	}
	d.dumps = nil // the program has asked for these itself
}

// distinct returns one write for each pair of a thread and a descriptor.
func distinct(writes []jvmWrite) (sources []jvmWrite) {
	for _, w := range writes {
		if !slices.Contains(sources, w) {
			sources = append(sources, w)
		}
	}
	return sources
}

var threadHeader = regexp.MustCompile(`(?m)^(".*" #\d+).* nid=(\w+).*\n`)

// update replaces the threads with those of a dump. A stack shows the address of what the thread
// waits for, so it differs even between two calls from one line.
func (d *threadDumps) update(dump string, at time.Duration) {
	previous := d.threads
	d.threads = map[int64]*jvmThread{}
	for block := range strings.SplitSeq(dump, "\n\n") {
		header := threadHeader.FindStringSubmatch(block)
		if header == nil {
			continue
		}
		id, _ := strconv.ParseInt(header[2], 0, 64) // no write has the ID 0
		_, stack, _ := strings.Cut(block, header[0])
		t := &jvmThread{name: header[1], stack: stack, call: parseCall(stack, projectSources()), active: at}
		if before := previous[id]; before != nil && before.stack == stack {
			t.active = before.active
		}
		d.threads[id] = t
	}
}

// followUp is how soon a library sends the next request of one call, such as EVAL after NOSCRIPT.
// What it sends later, while the caller still waits, may as well be a renewal or a keepalive.
const followUp = 10 * time.Millisecond

// attribute returns the location of the writes of one instant. Their requests arrive in another
// order, so there is a line only if it is that of all, and a thread only if there is one.
func (d *threadDumps) attribute(sources []jvmWrite) string {
	var callers, waiting []*jvmThread
	for _, t := range d.threads {
		if sources[0].at-t.active <= followUp && t.call.awaitsFuture {
			waiting = append(waiting, t)
		}
	}
	delegated := 0
	for _, w := range sources {
		t := d.threads[w.thread]
		if t == nil || slices.Contains(callers, t) { // it has ended, or has gone on to another call
			return nowhere
		}
		switch c := t.call; {
		case w.fd < 0 || c.readsReply || c.awaitsFuture:
			callers = append(callers, t)
		case c.hasUserCode:
			return nowhere
		default: // an event loop sends for a thread that waits
			delegated++
		}
	}
	if delegated > len(waiting) {
		return nowhere
	}
	if delegated > 0 {
		for _, t := range waiting {
			t.active = sources[0].at
		}
		callers = append(callers, waiting...)
	}
	return commonLocation(callers)
}

func commonLocation(callers []*jvmThread) string {
	line := callers[0].call.line
	switch {
	case line == "", slices.ContainsFunc(callers, func(t *jvmThread) bool { return t.call.line != line }):
		return nowhere
	case len(callers) > 1:
		return "\t" + line
	}
	return callers[0].name + "\t" + line
}

var (
	javaFrame = regexp.MustCompile(`(?m)^\tat ([^\s(]+)\((?:[^/)]*/)?([^:)]+):?(\d*)\)`)
	jdkClass  = regexp.MustCompile(`^(java|javax|jdk|sun|com\.sun|kotlin|scala)\.`)
	jdkClient = regexp.MustCompile(`^(sun\.net\.www|sun\.nio\.fs|jdk\.internal\.net\.http|java\.io\.(RandomAccess)?File)`)
	// socketRead and futureWait are the ways in which a thread waits for a reply.
	socketRead = regexp.MustCompile(`\.(NioSocketImpl|SocketInputStream|SocketChannelImpl)\.(read|blockingRead)$`)
	futureWait = regexp.MustCompile(`^java\.(util\.concurrent\.(CompletableFuture|CountDownLatch|FutureTask)\.|lang\.Object\.wait)`)
	// futureClass has the futures of libraries. The line that waits for one has not made the request.
	futureClass = regexp.MustCompile(`(Future|FutureWrapper|Futures|Promise|AsyncCommand)\.\w+$`)
	// libraryClass has the packages of the usual clients and frameworks.
	libraryClass = regexp.MustCompile(`^(jakarta|reactor|okhttp3|okio|feign|kotlinx|redis\.clients|net\.javacrumbs|ch\.qos|` +
		`io\.(netty|lettuce|micrometer|reactivex|vertx|quarkus|micronaut|r2dbc|opentelemetry)|com\.(mysql|zaxxer|baomidou|alibaba|google|fasterxml)|` +
		`org\.(redisson|springframework|postgresql|mariadb|sqlite|hibernate|apache|mybatis|jooq|jdbi|quartz|aspectj|eclipse))\.|\$\$`)
)

// garbageWait is where the cleaner thread of a library, such as PostgreSQL's driver, waits forever.
const garbageWait = "java.lang.ref.ReferenceQueue.remove"

// jvmCall is what a stack shows of a call to a client.
type jvmCall struct {
	// line is the innermost line of the user's code, if that has called a client.
	line        string
	hasUserCode bool
	// The client waits for a reply on its own socket, or from another thread.
	readsReply, awaitsFuture bool
}

func parseCall(stack string, sources map[string]bool) (c jvmCall) {
	entry, waits := "", false // entry is the outermost method of the client so far
	frames := javaFrame.FindAllStringSubmatch(stack, -1)
	firstOwn := slices.IndexFunc(frames, func(frame []string) bool {
		return sources[frame[2]] && !jdkClass.MatchString(frame[1]) && !libraryClass.MatchString(frame[1])
	})
	for i, frame := range frames {
		switch method := frame[1]; {
		case libraryClass.MatchString(method), jdkClient.MatchString(method):
			entry, c.awaitsFuture = method, waits
		case jdkClass.MatchString(method), frame[3] == "":
			c.readsReply = c.readsReply || socketRead.MatchString(method)
			waits = (waits || entry == "" && futureWait.MatchString(method)) && method != garbageWait
		case i < firstOwn: // a library that is not listed, which may have a client below it
		default:
			if entry != "" && !futureClass.MatchString(entry) {
				c.line = frame[2] + ":" + frame[3]
			}
			c.hasUserCode = true
			return c
		}
	}
	return c
}
