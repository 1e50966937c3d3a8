package confirm

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/system/goroutines"
)

func TestRepositories(t *testing.T) {
	shop := program{module: "github.com/acme/shop", main: "github.com/acme/shop/cmd/pay"}
	short := program{module: "shop"}
	host := program{module: "acme.dev"}
	for _, c := range []struct {
		p         program
		pkg       string
		own       bool // of the same repository as the program
		directory string
	}{
		{shop, "github.com/acme/shop", true, ""},
		{shop, "github.com/acme/shop/payouts", true, "payouts/"},
		{shop, "main", true, "cmd/pay/"},
		{shop, "github.com/acme/shopping", false, ""},
		{shop, "github.com/acme/go-redis/v9", false, ""},
		{shop, "github.com/redis/go-redis/v9/internal/pool", false, ""},
		{program{module: "github.com/acme/shop/locktest"}, "github.com/acme/shop/payouts", true, ""},
		{short, "shop/payouts", true, "payouts/"},
		{short, "bufio", false, ""},
		{short, "gopkg.in/redis.v5", false, ""},
		{host, "acme.dev/payouts", true, "payouts/"},
		{host, "golang.org/x/sync/errgroup", false, ""},
		{program{}, "github.com/acme/shop/payouts", false, ""},
	} {
		if got := c.p.repositoryOf(c.pkg) == c.p.repositoryOf("main"); got != c.own {
			t.Errorf("%s in %+v: own is %v", c.pkg, c.p, got)
		}
		if got := c.p.packageDir(c.pkg); got != c.directory {
			t.Errorf("%s in %+v is at %q, want %q", c.pkg, c.p, got, c.directory)
		}
	}
}

func TestSplit(t *testing.T) {
	for _, c := range [][3]string{
		{"example.com/shop/payouts.(*Lock).Release", "example.com/shop/payouts", "(*Lock).Release"},
		{"example.com/shop_test.(*lock[...]).Release.func1", "example.com/shop", "(*lock[...]).Release.func1"},
		{"gopkg.in/redis%2ev5.(*Client).Process", "gopkg.in/redis.v5", "(*Client).Process"},
		{"main.main", "main", "main"},
	} {
		if pkg, name := goroutines.Split(c[0]); pkg != c[1] || name != c[2] {
			t.Errorf("%s: %q and %q", c[0], pkg, name)
		}
	}
}
