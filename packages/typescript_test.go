//go:build long

package packages_test

import (
	"strings"
	"testing"
)

// TestTypeScriptFiles sees the findings of a lock and of an application name lines of the source.
func TestTypeScriptFiles(t *testing.T) {
	p := newProject(t, ecosystems[1])
	// ts-jest does not support TypeScript 7.
	p.passes("npm install --save-dev jest@30 ts-jest@29 vitest@5 typescript@6 @types/node@26")
	p.write("tsconfig.json", `{"compilerOptions": {"target": "es2022", "module": "commonjs", "esModuleInterop": true, "isolatedModules": true}}`)
	run := func(runner, command string) {
		p.env = append(p.env, "TMPDIR="+t.TempDir()) // without the cache of tsx
		p.write("typed.test.ts", strings.Replace(readTestdata(p, "typed.test.ts"), "node-test", runner, 1))
		p.fails(command, `DEL orders .* typed.test.ts:20`, `DEL report .* typed.test.ts:28`)
	}
	run("node-test", "node --test typed.test.ts")
	p.passes("npm install --save-dev tsx@4")
	run("vitest", "npx --no vitest run")
	run("jest", "npx --no -- jest --preset ts-jest")
}
