package secret

import (
	"strings"
	"testing"
)

var shapes = []string{
	"no connection to redis://app:hunter2@db:6379", "rediss://:hunter2@db", "redis://hunter2@db", "redis://u:hun/t@er2@db/0",
	`{"url":"redis:\/\/:hunter2@db"}`, "redis://db?db=1&password=hunter2", "https://h/x?token=hunter2", "https://hunter2@h/x",
	"+ TOKEN=hunter2", "export LOGIN_TOKEN='hunter2'",
	"dial app:hunter2@db:6379", "app:hunter2@tcp(db)/x", "redis://a:hunter2@h1,redis://b:hunter2@h2",
	"password=hunter2", "host=db password='a hunter2' user=x", "db:6379,password=hunter2,ssl=true", "Server=x;Pwd=hunter2;",
	`{"password": "hun\"ter2"}`, `"{\"password\":\"hunter2\"}"`, "{'password': b'hunter2'}", ":password => \"hunter2\"", "Password:hunter2",
	"REDIS_PASS=hunter2", "REDISCLI_AUTH=hunter2", "-Dspring.redis.password=hunter2", "apiKey: hunter2", "client_secret = hunter2",
	"--password hunter2", "['--pass', 'hunter2']", "redis-cli -h db -a hunter2", "requirepass hunter2", "Authorization: Bearer hunter2",
	"AUTH hunter2", "sent AUTH app hunter2 to db", "hello 3 auth app hunter2: WRONGPASS", `"AUTH" "app" "hunter2"`, "('AUTH', 'app', 'hunter2')",
	`["HELLO","3","AUTH","app","hunter2"]`, "[b'AUTH', b'hunter2']", "[auth app hunter2]",
	"*3\r\n$4\r\nAUTH\r\n$3\r\napp\r\n$7\r\nhunter2\r\n", `b'*2\r\n$4\r\nAUTH\r\n$7\r\nhunter2\r\n'`,
	"command: { name: 'auth', args: [ 'app', 'hunter2' ] }", "name: 'auth',\n  args: [\n    'hunter2'\n  ]", "command: (AUTH), params: [app, hunter2]",
	"ERR unknown command 'AUTH', with args beginning with: 'hunter2'",
	"curl -H 'Authorization: Token hunter2' h", `curl -sH "authorization: hunter2" h`, "curl -H X-Token:hunter2 h", "wget --header='X-CSRF-Token: hunter2' h",
	"curl -H 'Cookie: a=b; sid=hunter2' h", "curl -s -b sid=hunter2 h", "curl -H 'X-Api-Key: hunter2' h",
	"CREATE ROLE a PASSWORD 'hun''ter2'", "create user a identified by 'hunter2'", `password '\''hunter2'\''`,
	"curl -su bob:hunter2 h", "Set-Cookie: sid=hunter2; Path=/", "> Cookie: a=b; sid=hunter2", `{"session_id":"hunter2"}`,
}

func TestRedact(t *testing.T) {
	for _, text := range shapes {
		got := Redact(text)
		if strings.Contains(got, "hun") || strings.Contains(got, "er2") {
			t.Errorf("%q became %q", text, got)
		}
	}
	if got, want := Redact("to redis://app:x@db:6379: refused"), "to redis://app:PASSWORD@db:6379: refused"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRedactKeepsOrdinaryText(t *testing.T) {
	for _, text := range []string{
		"NOAUTH Authentication required.", "WRONGPASS invalid username-password pair or user is disabled.", "AUTH failed for user app",
		"ERR AUTH <password> called without any password configured", "password=None", "token=7f3a key=orders fence: 7",
		"at file:///app/node_modules/@redis/client/index.js:12:3", "redis://127.0.77.1:1/0", "java.lang.Object@1b6d3586",
		"example.com/x/auth.(*T).Auth(0xc0)\n\t/go/pkg/mod/example.com/x@v1.2.3/auth/password.go:12 +0x1d", "10s passed: no answer",
		"curl -b jar.txt -H 'Idempotency-Key: 7f3a' -H 'Content-Type: text/plain' h",
	} {
		if got := Redact(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func TestRedactorKnowsValues(t *testing.T) {
	r := NewRedactor([]string{"x", "--password", "one two", "redis://:thr%2Fee@db"},
		[]string{"DB_PASSWORD=fo ur", "CI_TOKEN=five", "URL=postgres://u:sixty@db", "PWD=/home/x", "USE_AUTH=true", "PASS=1", "LOCK=orders"})
	got := r.Redact("one two, thr/ee, fo%20ur, five, sixty; /home/x true 1 orders")
	if want := strings.Repeat(Word+", ", 4) + Word + "; /home/x true 1 orders"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzRedact(f *testing.F) {
	for _, text := range shapes {
		f.Add(text)
	}
	r := NewRedactor(nil, []string{"PASSWORD=hunter2"})
	f.Fuzz(func(t *testing.T, text string) {
		if got := r.Redact(text + "hunter2" + text); strings.Contains(got, "hunter2") {
			t.Errorf("%q became %q", text, got)
		}
	})
}
