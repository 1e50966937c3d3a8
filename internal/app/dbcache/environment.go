package dbcache

import (
	"os"
	"regexp"
	"strings"
)

// Most runtimes copy the whole environment at their start, so nothing shows which variables a migration reads. Each
// variable is therefore either compared, or hidden from the migration.

// anyOf returns an expression that matches any of the names, in which * stands for further characters.
func anyOf(names string) *regexp.Regexp {
	return regexp.MustCompile(`^(` + strings.ReplaceAll(strings.Join(strings.Fields(names), "|"), "*", `\w*`) + `)$`)
}

var (
	// ofSession matches the variables that describe a shell, a terminal, a login or a test runner, and holdfast's own
	// settings.
	ofSession = anyOf(`_ PWD OLDPWD SHLVL PS1 PROMPT_COMMAND COLUMNS LINES LS_COLORS DIRENV_* STARSHIP_* ATUIN_*
		TERM TERM_* COLORTERM TMUX TMUX_* STY WINDOW WINDOWID DISPLAY WAYLAND_DISPLAY XAUTHORITY GPG_TTY
		GNOME_TERMINAL_* KONSOLE_* KITTY_* ALACRITTY_* WEZTERM_* ITERM_* ZELLIJ_* VSCODE_* WT_* WSL_INTEROP
		SSH_* XDG_SESSION_* XDG_VTNR DBUS_SESSION_* INVOCATION_ID JOURNAL_STREAM SYSTEMD_EXEC_PID SUDO_COMMAND
		PYTEST_CURRENT_TEST PYTEST_XDIST_* JEST_WORKER_ID VITEST_POOL_ID VITEST_WORKER_ID
		HOLDFAST_(ACCEPT|COMMAND|COPIES|DATABASE_CACHE|FAST_FORWARD|QUICK|REPLAY|REPORTS|TESTDATA)`)
	// ofJob matches the variables that describe a job of a CI service.
	ofJob = anyOf(`GITHUB_* RUNNER_* ACTIONS_* ImageVersion CI_* GITLAB_* BUILDKITE_* CIRCLE_* AGENT_* SYSTEM_*
		BUILD_* JOB_* JENKINS_* HUDSON_* RUN_*_URL EXECUTOR_NUMBER NODE_NAME STAGE_NAME GIT_*COMMIT GIT_BRANCH
		BRANCH_NAME CHANGE_*`)
)

// isHidden reports whether the migration runs without a variable. The variables of a CI job matter only to those who
// name the inputs, because no other entry is valid on the next machine.
func (m *Migration) isHidden(name string) bool {
	isVolatile := ofSession.MatchString(name) || (m.namesInputs() && ofJob.MatchString(name))
	return isVolatile && !regexp.MustCompile(`\$\{?`+name+`\b`).MatchString(m.Command)
}

// Hidden returns the names of the environment variables that the migration must not get, with or without the cache.
func (m *Migration) Hidden() (names []string) {
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); m.isHidden(name) {
			names = append(names, name)
		}
	}
	return names
}

// variables returns the environment variables that the migration gets from the user, as conditions.
func (m *Migration) variables() map[string]string {
	const replaced = "HOSTNAME"
	values := map[string]string{}
	for _, entry := range os.Environ() {
		if name, value, _ := strings.Cut(entry, "="); !m.isHidden(name) && name != replaced {
			values["the environment variable "+name] = value
		}
	}
	return values
}
