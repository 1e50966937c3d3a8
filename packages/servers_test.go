//go:build long

package packages_test

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/project"
)

const pythonServerTest = `import os, urllib.request

def book():
    print(urllib.request.urlopen(f"http://127.0.0.1:{os.environ['PORT']}").read())

def test_seats(holdfast):
    holdfast.check_app("MODE=test python3 seats.py", request=book, redis=["localhost:6390"], once="booked", workers=2)
`

const nodeServerTest = `const book = async () => console.log(await (await fetch('http://127.0.0.1:' + process.env.PORT)).text())

require('holdfast/node-test').testApp('seats', {
  worker: 'python3 seats.py', request: [book], redis: ['localhost:6390'], once: 'booked', workers: 2
})
`

const javaServerTest = `import io.holdfast.*;

class StockTest {
    static void book() throws Exception {
        var url = java.net.URI.create("http://127.0.0.1:" + System.getenv("PORT")).toURL();
        System.out.println(new String(url.openStream().readAllBytes()));
    }

    @org.junit.jupiter.api.Test void seats() {
        new Holdfast("seats").checkApp(App.worker("python3 seats.py").request(StockTest::book).redis("localhost:6390").once("booked").workers(2));
    }
}
`

func TestServerWithAFurtherRedis(t *testing.T) {
	for i, source := range []string{pythonServerTest, nodeServerTest, javaServerTest} {
		e := project.Ecosystems[i]
		t.Run(e.Name, func(t *testing.T) {
			p := project.New(t, root, e)
			p.Write("seats.py", readTestdata(p, "seats.py"))
			p.Write(e.AppFile, source)
			p.Fails(p.Command(1), "was printed twice", `\[127.0.0.1:6390\] SET seat .* seats.py:11`)
		})
	}
}
