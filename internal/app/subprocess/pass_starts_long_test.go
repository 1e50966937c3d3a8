//go:build integration && linux && long

package subprocess

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// nodeUnlessRestarted is pythonUnlessRestarted for Node.js.
func (c counter) nodeUnlessRestarted() string {
	return "const second = Date.now() / 1000 % 3600\n" +
		fmt.Sprintf("if (second < 9 || second > 60) require('fs').appendFileSync(%q, process.env.HOLDFAST_WORKER)\n", c)
}

// ticketServer connects to Redis before it listens.
const ticketServer = `
const redis = new (require('ioredis'))(process.env.REDIS_URL)
const release = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end"
require('express')().post('/', async (_, res) => {
  const token = crypto.randomUUID()
  if (!(await redis.set('lock', token, 'PX', 5000, 'NX'))) return res.sendStatus(423)
  res.send('ticket ' + (await redis.incr('n')))
  await redis.eval(release, 1, 'lock', token)
}).listen(process.env.PORT)`

func TestAServiceUnderNpmStartsThreeTimes(t *testing.T) {
	needs.Programs(t, "curl")
	starts := newCounter(t)
	a := build(t, Options{Command: []string{"npm", "start"}, Requests: []string{post}, Once: `ticket \d+`})
	modules, _ := filepath.Abs("../services/node_modules")
	t.Setenv("NODE_PATH", modules)
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"package.json": `{"scripts": {"start": "node app.js"}}`, "app.js": starts.nodeUnlessRestarted() + ticketServer,
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	wantPassWithFewStarts(t, a, search.Search{Commands: 1}, starts, 3)
}

// The first worker has the search's first run, an original and the comparison of the pass. The second has an original
// for each of its two start times, and that comparison.
func TestCeleryStartsThreeTimes(t *testing.T) {
	starts := newCounter(t)
	a := build(t, Options{
		Command: []string{"python3", "-c", starts.pythonUnlessRestarted() + celeryWorker},
		Setup:   "python3 with_celery.py", Once: `drew \d+`,
	})
	t.Chdir("../queues")
	t.Setenv("PYTHONPATH", "lib")
	s := search.Search{Options: options.Options{For: 5 * time.Second}, Shard: 1, Shards: 8}
	wantPassWithFewStarts(t, a, s, starts, 3)
}

const celeryWorker = "from with_celery import app\napp.worker_main(['worker', '--concurrency', '1'])"
