//go:build integration

package packages_test

import (
	"os/exec"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/project"
)

// outboundTests has, for each package, a test whose workers both get the answer of a stub.
var outboundTests = map[string]struct{ file, command, source string }{
	"python": {"test_outbound.py", "pytest test_outbound.py", `def test_outbound(holdfast):
    holdfast.check_app(
        "sh pay.sh", outbound=True, stubs="stubs.yaml", serial=True, serial_ignore=["stats"], once="paid", workers=2
    )
`},
	"node": {"outbound.test.js", "node --test outbound.test.js", `require('holdfast/node-test').testApp('pay', {
  worker: 'sh pay.sh', outbound: true, stubs: 'stubs.yaml', serial: true, serialIgnore: ['stats'],
  once: 'paid', workers: 2
})
`},
	"java": {"Pay.java", "java -XX:TieredStopAtLevel=1 -cp holdfast-*.jar Pay.java", `import io.holdfast.*;

class Pay {
    public static void main(String[] args) {
        new Holdfast("pay").checkApp(App.worker("sh pay.sh").outbound().stubs("stubs.yaml")
            .serial().serialIgnore("stats").once("paid").workers(2));
    }
}
`},
}

func checkOutbound(p *project.Project, e project.Ecosystem) {
	curl, err := exec.LookPath("curl")
	needs.Met(p, err)
	test := outboundTests[e.Name]
	p.Write("stubs.yaml", "response: {body: paid}")
	p.Write("pay.sh", curl+" -s -d 7 http://pay.test/charges")
	p.Write(test.file, test.source)
	p.Fails("HOLDFAST_TESTDATA=off HOLDFAST_REPORTS=outbound "+test.command, `"paid" was printed twice`)
}
