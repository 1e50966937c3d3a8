//go:build integration

package packages_test

import "github.com/holdfast-io/holdfast/internal/testkit/project"

// programTests has, for each package, a test of two programs that both take the same job.
var programTests = map[string]struct{ file, command, source string }{
	"python": {"test_programs.py", "pytest test_programs.py", `def test_programs(holdfast):
    mail = {"command": ["sh", "take.sh"], "environment": {"JOB": 7}, "replicas": 3}
    holdfast.check_app(programs={"mail": mail, "idle": "/bin/sleep 999"}, scale={"idle": 1}, once="took .*", first=True)
`},
	"node": {"programs.test.js", "node --test programs.test.js", `require('holdfast/node-test').testApp('mail', {
  programs: { mail: { command: 'sh take.sh', environment: { JOB: 7 } }, idle: ['/bin/sleep', '999'] },
  scale: { mail: 3 }, once: 'took .*', first: true
})
`},
	"java": {"Mail.java", "java -XX:TieredStopAtLevel=1 -cp holdfast-*.jar Mail.java", `import io.holdfast.*;

class Mail {
    public static void main(String[] args) {
        new Holdfast("mail").checkApp(App.procfile("Procfile").scale("mail", 3).once("took .*").first());
    }
}
`},
}

func checkPrograms(p *project.Project, e project.Ecosystem) {
	test := programTests[e.Name]
	p.Write("Procfile", "mail: JOB=7 sh take.sh\nidle: /bin/sleep 999\n")
	p.Write("take.sh", `test "$HOSTNAME" = mail-2 || echo "took $JOB"`)
	p.Write(test.file, test.source)
	p.Fails("HOLDFAST_TESTDATA=off HOLDFAST_REPORTS=programs "+test.command, `"took 7" was printed twice`, `mail\.3`)
}
