//go:build linux

package database

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFirstUsableMySQL(t *testing.T) {
	fake := func(version string) string {
		program := filepath.Join(t.TempDir(), "mysqld")
		if err := os.WriteFile(program, []byte("#!/bin/sh\necho 'mysqld  Ver "+version+"'\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		return program
	}
	old, oldMariaDB := fake("5.7.44 for Linux"), fake("10.5.29-MariaDB for Linux")
	for version, title := range map[string]string{"8.4.2 for Linux": "MySQL", "10.11.19-MariaDB-0+deb12u1": "MariaDB"} {
		if got, err := firstUsableMySQL([]string{old, oldMariaDB, fake(version)}); err != nil || got.Title() != title {
			t.Errorf("%s: got %v, %v", version, got, err)
		}
	}
	for want, programs := range map[string][]string{"neither is installed": nil, "has release 5.7.44": {old}} {
		if _, err := firstUsableMySQL(programs); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestSplitSetting(t *testing.T) {
	for setting, want := range map[string]string{
		"SQL-Mode = A,B":    "sql_mode=A,B",
		"sql_mode=":         "sql_mode=",
		"port=13306":        "port=13306",
		"sql_mode":          "write NAME=VALUE",
		"--sql_mode=A":      "write NAME=VALUE",
		"port=0":            "between 1 and 65535",
		"port=65536":        "between 1 and 65535",
		"datadir=/":         "holdfast sets that itself",
		"skip-networking=0": "holdfast sets that itself",
		"loose-mysqlx=1":    "holdfast sets that itself",
	} {
		name, value, err := SplitSetting(setting)
		got := name + "=" + value
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) || (err == nil) != strings.HasPrefix(want, name+"=") {
			t.Errorf("%q: got %q, want %q", setting, got, want)
		}
	}
}
