//go:build long

package packages_test

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/project"
)

// TestTypeScriptFiles sees the findings of a lock and of an application name lines of the source.
func TestTypeScriptFiles(t *testing.T) {
	p := project.New(t, root, project.Ecosystems[1])
	// ts-jest does not support TypeScript 7.
	p.Passes("npm install --save-dev jest@30 ts-jest@29 vitest@5 typescript@6 @types/node@26")
	p.Write("tsconfig.json", `{"compilerOptions": {"target": "es2022", "module": "commonjs", "esModuleInterop": true, "isolatedModules": true}}`)
	run := func(runner, command string) {
		p.Env = append(p.Env, "TMPDIR="+t.TempDir()) // without the cache of tsx
		p.Write("typed.test.ts", strings.Replace(readTestdata(p, "typed.test.ts"), "node-test", runner, 1))
		p.Fails(command, `DEL orders .* typed.test.ts:20`, `DEL report .* typed.test.ts:28`)
	}
	run("node-test", "node --test typed.test.ts")
	p.Passes("npm install --save-dev tsx@4")
	run("vitest", "npx --no vitest run")
	run("jest", "npx --no -- jest --preset ts-jest")
}
