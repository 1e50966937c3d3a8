package confirm

import (
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/system/goroutines"
)

// PackageOf returns the import path of the package that defines a lock's constructor.
func PackageOf(build impl.New) string {
	pkg, _ := goroutines.Split(runtime.FuncForPC(reflect.ValueOf(build).Pointer()).Name())
	return pkg
}

// program holds the import paths of the running program's module and main package. Either may be empty.
type program struct{ module, main string }

var self = sync.OnceValue(func() program {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return program{}
	}
	return program{module: info.Main.Path, main: info.Path}
})

// forges lists the hosts whose repository paths have the form host/owner/name.
var forges = map[string]bool{
	"github.com": true, "gitlab.com": true, "bitbucket.org": true, "codeberg.org": true, "gitee.com": true,
}

// repositoryOf derives a package's repository from its import path, which is the same with
// -trimpath, in a vendor directory and in a workspace:
//
//	github.com/acme/shop/payouts   github.com/acme/shop
//	acme.dev/shop/payouts          acme.dev/shop
//	shop/payouts                   shop
//
// Module paths would not do: a program does not always know its modules, and a lock's tests may be
// in a separate module so that its users do not inherit their dependencies.
func (p program) repositoryOf(pkg string) string {
	if pkg == "main" || p.module != "" && strings.HasPrefix(pkg+"/", p.module+"/") {
		pkg = p.module
	}
	parts := strings.Split(pkg, "/")
	deep := 1
	switch {
	case forges[parts[0]]:
		deep = 3
	case strings.Contains(parts[0], "."):
		deep = 2
	}
	return strings.Join(parts[:min(deep, len(parts))], "/")
}

// packageDir returns a package's directory within the program's module, with a trailing slash. It
// is empty for the module's root and for other modules.
func (p program) packageDir(pkg string) string {
	if pkg == "main" {
		pkg = p.main
	}
	dir, ours := strings.CutPrefix(pkg+"/", p.module+"/")
	if !ours {
		return ""
	}
	return dir
}
