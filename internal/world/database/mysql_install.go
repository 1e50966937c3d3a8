package database

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// These are the first releases whose waits for rows work as the library expects.
var oldestMySQL, oldestMariaDB = []int{8, 0, 30}, []int{10, 6, 0}

var mariaDBPackages = packageNames{
	apt: "mariadb-server", dnf: "mariadb-server", apk: "mariadb mariadb-client", pacman: "mariadb",
	conda: "mysql-server=8.4 mysql-client=8.4",
}

// findMySQL also looks in the directories of daemons, which an ordinary user's search path lacks.
func findMySQL() (Installation, error) {
	var programs []string
	dirs := append(filepath.SplitList(os.Getenv("PATH")), "/usr/sbin", "/usr/libexec", "/usr/local/mysql/bin")
	for _, dir := range dirs {
		for _, name := range []string{"mysqld", "mariadbd"} {
			if path, err := exec.LookPath(filepath.Join(dir, name)); err == nil && filepath.IsAbs(path) {
				programs = append(programs, path)
			}
		}
	}
	return firstUsableMySQL(programs)
}

var mysqlVersion = regexp.MustCompile(`Ver (\d+\.\d+\.\d+)(\S*MariaDB)?`)

func firstUsableMySQL(programs []string) (Installation, error) {
	problem := "neither is installed"
	for _, program := range programs {
		out, _ := exec.Command(program, "--no-defaults", "--version").Output() // a failure prints no version
		m := mysqlVersion.FindStringSubmatch(string(out))
		if m == nil {
			problem = program + " does not report its version"
			continue
		}
		var version []int
		for part := range strings.SplitSeq(m[1], ".") {
			number, _ := strconv.Atoi(part) // it has only digits
			version = append(version, number)
		}
		oldest, isMariaDB := oldestMySQL, m[2] != ""
		if isMariaDB {
			oldest = oldestMariaDB
		}
		if slices.Compare(version, oldest) < 0 {
			problem = program + " has release " + m[1]
			continue
		}
		program, err := filepath.EvalSymlinks(program) // its other files are beside the program itself
		return Installation{Kind: MySQL, Program: program, Release: version[0], IsMariaDB: isMariaDB}, err
	}
	const format = "the server of MySQL 8.0.30 or MariaDB 10.6, or a later one, is needed, and %s. Install one: %s"
	return Installation{}, fmt.Errorf(format, problem, mariaDBPackages.installCommand())
}

// reservedSettings are the settings that keep a server private and under control, or that name its files.
var reservedSettings = regexp.MustCompile(`^(loose_)?(skip_|enable_|disable_)?(` +
	`\w*(dir|_path|_file)|socket|networking|bind_address|user|defaults\w*|grant_tables|plugin_load\w*|mysqlx\w*|` +
	`thread_(handling|cache_size)|event_scheduler|log_(bin|error)|ssl\w*|tls\w*|require_secure_transport|` +
	`(super_)?read_only|innodb_(read_only|stats_auto_recalc|force_recovery|fatal_semaphore_wait_threshold)|` +
	`extra_port|admin_\w+|wsrep\w*)$`)

var settingName = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)

// SplitSetting returns the name of a setting of MySQL, with underscores, and its value. The error explains why the user
// cannot give that setting.
func SplitSetting(setting string) (name, value string, err error) {
	name, value, hasValue := strings.Cut(setting, "=")
	name = strings.ReplaceAll(strings.ToLower(strings.TrimSpace(name)), "-", "_")
	value = strings.TrimSpace(value)
	port, _ := strconv.ParseUint(value, 10, 16) // 0 is no port either
	switch {
	case !hasValue || !settingName.MatchString(name):
		err = fmt.Errorf("%q: write NAME=VALUE, as in sql_mode=NO_ENGINE_SUBSTITUTION", setting)
	case reservedSettings.MatchString(name):
		err = fmt.Errorf("%s: holdfast sets that itself; remove it", name)
	case name == "port" && strconv.FormatUint(max(port, 1), 10) != value:
		err = fmt.Errorf("%q: the port must be between 1 and 65535", setting)
	}
	return name, value, err
}
