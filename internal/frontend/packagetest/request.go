// Package packagetest runs the tests of the Python, npm and Maven packages in ./packages. They
// describe a test as a [Request] and show the [Response]; building the command line, running it
// in a container where virtual time needs one, and collecting reports happen here, once for all.
//
// A package and its program are released together, so the JSON between them is not public.
package packagetest

// Request describes the test of a lock or of an application.
type Request struct {
	// ID identifies the test within its project, on every machine.
	ID string `json:"id"`
	// Rerun is the user's command that runs only this test. It is empty if the runner is not known.
	Rerun []string `json:"rerun"`
	// Directory is the absolute working directory of all commands.
	Directory string `json:"directory"`
	// Runtime is python, node or java, and Executable is the program that runs the test.
	Runtime    string `json:"runtime"`
	Executable string `json:"executable"`
	// Path lists the files and directories from which the runtime loads code.
	Path []string `json:"path"`
	// Env holds additional environment variables. They are written to no file.
	Env      map[string]string `json:"env"`
	Baseline string            `json:"baseline"`
	// Options are flags by name. A list repeats the flag; null and false omit it.
	Options map[string]any `json:"options"`

	Lock *Lock `json:"lock"`
	App  *App  `json:"app"`
}

// Lock is either a lock file, or the parts from which one is written.
type Lock struct {
	File string `json:"file"`

	Name    string   `json:"name"`
	Command []string `json:"command"`
	// Declared has the other keys of the lock file.
	Declared map[string]any `json:"declared"`

	// Scenarios, if any, replace the automatic suite.
	Scenarios []string `json:"scenarios"`
}

// App has the commands of holdfast test.
type App struct {
	// Without a Name, it is named after DefinedIn, the method around a worker that is a lambda, or
	// else after the worker's command.
	Name      string `json:"name"`
	DefinedIn string `json:"definedIn"`

	// Programs, or the option "procfile", take the place of Worker.
	Programs map[string]Program `json:"programs"`

	Worker  *Command `json:"worker"`
	Migrate *Command `json:"migrate"`
	Setup   *Command `json:"setup"`
	Prepare *Command `json:"prepare"`
	Check   *Command `json:"check"`
	// Requests, if any, are sent to the worker, which is then a server.
	Requests []Command `json:"requests"`
}

// Program is one of several named programs.
type Program struct {
	Command
	Replicas    *int              `json:"replicas"`
	Environment map[string]string `json:"environment"`
	Directory   string            `json:"directory"`
}

// Command is a shell command, or a program with its arguments.
type Command struct {
	Shell string   `json:"shell"`
	Args  []string `json:"args"`
}

func (c *Command) isEmpty() bool { return c == nil || c.Shell == "" && len(c.Args) == 0 }

// Response is the outcome of a test. ExitCode is 0 only if the test ran and passed.
type Response struct {
	ExitCode int    `json:"exitCode"`
	Text     string `json:"text"`
	// Directory holds everything that the test wrote, and Reports are the HTML pages of its failing findings.
	Directory string   `json:"directory"`
	Reports   []string `json:"reports"`
}

// Environment variables.
const (
	// CommandVariable sets how printed commands call the program.
	CommandVariable = "HOLDFAST_COMMAND"
	// ReplayVariable names the only run of a test.
	ReplayVariable = "HOLDFAST_REPLAY"

	testdataVariable = "HOLDFAST_TESTDATA"
	acceptVariable   = "HOLDFAST_ACCEPT"
	quickVariable    = "HOLDFAST_QUICK"
	reportsVariable  = "HOLDFAST_REPORTS"
	engineVariable   = "HOLDFAST_ENGINE"
	imageVariable    = "HOLDFAST_IMAGE"
)

// runtimes has each runtime's program in the container, and the variable that takes Request.Path.
var runtimes = map[string]struct{ program, pathVariable string }{
	"python": {"python3", "PYTHONPATH"},
	"node":   {"node", ""},
	"java":   {"java", "CLASSPATH"},
}
