package subprocess

import (
	"os/exec"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// runsOneProgram reports whether a shell script only runs one program, so that exec can precede it.
func runsOneProgram(script string) bool {
	file, err := syntax.NewParser(syntax.Variant(syntax.LangPOSIX)).Parse(strings.NewReader(script), "")
	if err != nil || len(file.Stmts) != 1 {
		return false
	}
	statement := file.Stmts[0]
	call, isCall := statement.Cmd.(*syntax.CallExpr)
	if !isCall || len(call.Assigns) > 0 || statement.Negated || statement.Background {
		return false
	}
	_, err = exec.LookPath(call.Args[0].Lit())
	return err == nil
}
