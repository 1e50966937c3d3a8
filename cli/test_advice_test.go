package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestAdviceAboutInputsAppliesToTheCase(t *testing.T) {
	const advice = "separate words"
	invoke(t, "test", "--once", "sent", "--", "python3 worker.py").want(t, exitUsage, advice)
	invoke(t, "test", "--once", "sent", "--", "./missing").want(t, exitUsage, "cannot run the program").lacks(t, advice)
	empty := filepath.Join(t.TempDir(), "baseline.json")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	invoke(t, "test", "--once", "sent", "--baseline", empty, "--", os.Args[0]).want(t, exitUsage, "--update-baseline").lacks(t, "holdfast gate")
}

func TestALineForAShellShowsNoSecret(t *testing.T) {
	const secret, useEnv = "s3cr3t", "env DB_PASSWORD=VALUE"
	invoke(t, "test", "--", "DB_PASSWORD="+secret, "job").want(t, exitUsage, useEnv).lacks(t, secret)
	invoke(t, "test", "--", "DB_PASSWORD="+secret+" job").want(t, exitUsage, useEnv).lacks(t, secret)
	invoke(t, "test", "--", "./job --password "+secret).want(t, exitUsage, "separate words").lacks(t, secret)
}

func TestAMisspelledFlagIsNamedBeforeItsPassword(t *testing.T) {
	const check = "psql postgres://user:s3cr3t@127.0.0.1:1/shop"
	for _, words := range [][]string{{"--chekc", check}, {"--chekc=" + check}} {
		invoke(t, slices.Concat([]string{"test"}, words, []string{"--", "job"})...).
			want(t, exitUsage, "--chekc").lacks(t, "s3cr3t")
	}
	invoke(t, "test", "--once", check, "--", "job").want(t, exitUsage, "--check").lacks(t, programsFlag)
}

func TestAFlagIsNoValue(t *testing.T) {
	for _, flag := range []string{"--check", "--request"} {
		invoke(t, "test", flag, "--serial", "--", "./missing").want(t, exitUsage, flag+" needs a value before --serial")
	}
	invoke(t, "test", "--once", "--sent", "--", "./missing").want(t, exitUsage, "cannot run the program")
}

func TestAnInvariantAfterTheCommandGetsANotice(t *testing.T) {
	for _, c := range []struct {
		command, once string
		wantsNotice   bool
	}{
		{command: "job --once sent", wantsNotice: true},
		{command: "job --check=./check.sh", wantsNotice: true},
		{command: "job --once", once: "sent"},
		{command: "job --verbose"},
	} {
		var f testFlags
		f.Command, f.Once = strings.Fields(c.command), c.once
		if notice := f.misplacedInvariant(); (notice != "") != c.wantsNotice {
			t.Errorf("%+v has the notice %q", c, notice)
		}
	}
}
