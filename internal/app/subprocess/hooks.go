package subprocess

import (
	"embed"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/tlsproxy"
)

//go:embed hooks/*.py hooks/*.js hooks/*.rb
var hookFiles embed.FS

// Hooks are the files through which runtimes report source lines, flush their output and trust
// the servers of the simulation.
type Hooks struct {
	dir      string
	classes  classList
	goBuilds goBuilds
	logs     logFiles
	// leftovers keeps the programs from leaving files on the machine.
	leftovers leftovers
	// authority certifies the servers of the simulation, and trust has the environment variables that make programs
	// accept it.
	authority *tlsproxy.Authority
	trust     []string
}

// InstallHooks writes them into a new directory.
func InstallHooks(dir string) (*Hooks, error) {
	files, err := fs.Sub(hookFiles, "hooks")
	if err != nil {
		return nil, err
	}
	if err := os.CopyFS(dir, files); err != nil {
		return nil, err
	}
	h := &Hooks{dir: dir}
	if h.authority, err = tlsproxy.NewAuthority(); err != nil {
		return nil, err
	}
	h.trust, err = h.authority.Install(dir)
	return h, err
}

// jvmOptions suit a JVM that lives for a moment.
const jvmOptions = "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"

// isRuntimeNotice reports whether the JVM has printed a line because of the options set here.
func isRuntimeNotice(line string) bool {
	isAboutOptions := strings.HasPrefix(line, "Picked up ") && strings.Contains(line, "_OPTIONS")
	return isAboutOptions || strings.Contains(line, "VM warning: Options -Xverify:none and -noverify")
}

// environment returns the variables that load the hooks. Those of node and the JVM are slow,
// and are loaded only if locate is set.
func (h *Hooks) environment(worker int, locate bool) []string {
	env := []string{"HOLDFAST_PRIVATE=" + h.dir, "HOLDFAST_PYTHON=" + filepath.Join(h.dir, "locate.py")}
	env = append(env, h.trust...)
	if !strings.ContainsAny(h.dir, " \t\n") { // RUBYOPT has no quotes
		env = append(env, appendOption("RUBYOPT", "-r"+filepath.Join(h.dir, "sync.rb")))
	}
	if !locate {
		return append(env, appendOption("JAVA_TOOL_OPTIONS", jvmOptions))
	}
	script := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(filepath.Join(h.dir, "locate.js"))
	return append(env, "HOLDFAST_LOCATE="+h.writes(worker), appendOption("NODE_OPTIONS", `--require "`+script+`"`),
		appendOption("JAVA_TOOL_OPTIONS", fmt.Sprintf(`%s -XX:+LogVMOutput -XX:-DisplayVMOutput "-XX:LogFile=%s"`, jvmOptions, h.log(worker))))
}

func (h *Hooks) log(worker int) string {
	return filepath.Join(h.dir, fmt.Sprintf("jvm-%d.log", worker))
}

func (h *Hooks) writes(worker int) string {
	return filepath.Join(h.dir, fmt.Sprintf("jvm-%d.writes", worker))
}

// threadDumps returns a reader of the logs that a worker is about to write, if it is a JVM.
func (h *Hooks) threadDumps(worker int) *threadDumps {
	_ = os.Remove(h.log(worker)) // there may be none
	_ = os.Remove(h.writes(worker))
	return &threadDumps{dumpLog: tail{path: h.log(worker)}, writeLog: tail{path: h.writes(worker)}}
}
