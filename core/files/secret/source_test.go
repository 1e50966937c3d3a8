package secret

import (
	"strings"
	"testing"
)

func TestHideInSource(t *testing.T) {
	for _, code := range []string{
		`password := "hunter2"`,
		`password: str = "hunter2"`,
		`var dbPassword string = "hunter2"`,
		`private static final String DB_PASSWORD = "hunter2";`,
		`const token = process.env.TOKEN || 'hunter2'`,
		`conn = connect(host="db", passwd="hunter2")`,
		`secret = os.getenv("APP", "hunter2")`,
		`x = os.getenv("DB_PASSWORD", "hunter2")`,
		`config["api_key"] = "hunter2"`,
		`{ 'secret' => 'hunter2' }`,
		`if token == "hunter2":`,
		`if (password !== "hunter2") {`,
		`config.setPassword("hunter2");`,
		`smtp.login("ada", "hunter2")`,
		`get(url, auth=("ada", "hunter2"))`,
		`STRIPE_KEY = "9f86d081hunter2"`,
		`send("Zk3hunter2Qx91LmPw07aBcD")`,
		"SECRET = (\n    \"first\"\n    \"hunter2\"\n)",
		"String secret =\n    \"first\" +\n    \"hunter2\";",
		"PRIVATE_KEY = \"\"\"\nfirst\nhunter2\n\"\"\"",
		"const secret = `first\r\nhunter2`",
	} {
		got := HideInSource(code)
		if strings.Contains(got, "hunter2") || strings.Count(got, "\n") != strings.Count(code, "\n") {
			t.Errorf("%s\nbecame\n%s", code, got)
		}
	}
}

func TestHideInSourceKeepsTheCodeOfLocks(t *testing.T) {
	for _, code := range []string{
		`r.set("lock:orders", token, nx=True, px=30000)`,
		`await redis.set(key, token, "PX", 30000, "NX");`,
		"token = uuid.uuid4().hex\nr.get(\"stock\")",
		`LOCK_KEY = "lock:orders:2024"`,
		`key = f"seat:{seat}"`,
		`connect(password=password, host="localhost")`,
		`from internal_services_of_the_shop.version2 import something`,
	} {
		if got := HideInSource(code); got != code {
			t.Errorf("%s\nbecame\n%s", code, got)
		}
	}
}
