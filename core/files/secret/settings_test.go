package secret

import (
	"strings"
	"testing"
)

func TestCredentialsInTheEnvironment(t *testing.T) {
	for entry, secret := range map[string]string{
		"STRIPE_KEY=Zq7stripe":                                  "Zq7stripe",
		"STRIPE_KEY=swordfish":                                  "swordfish",
		"STRIPE_KEY=sk_test_abc":                                "sk_test_abc",
		"stripeKey=my-secret":                                   "my-secret",
		"JWT_SIGNING_KEY=swordfish":                             "swordfish",
		"CACHE_ENCRYPTION_KEY=swordfish":                        "swordfish",
		"HMAC_KEY=swordfish":                                    "swordfish",
		"COSMOS_PRIMARY_KEY=9f86d081":                           "9f86d081",
		"APP_KEY=base64:n4bQgYhMfWWaL+qgxVrQFaO=":               "base64:n4bQgYhMfWWaL+qgxVrQFaO=",
		"KEY=9f86d081884c7d659a2feaa0":                          "9f86d081884c7d659a2feaa0",
		"PARTNER_KEYS=Zq7old, Zq7new":                           "Zq7new",
		"DB_PASSWORD_PROD=Zq7prod":                              "Zq7prod",
		"HASH_SALT=Zq7salt":                                     "Zq7salt",
		"CARD_PIN=4821":                                         "4821",
		"SLACK_WEBHOOK_URL=https://hooks.example.test/a/Zq7abc": "Zq7abc",
		"ALERT_WEBHOOK=https://hooks.example.test/alerts":       "https://hooks.example.test/alerts",
		"DEPLOY_HOOK=http://127.0.0.1:8/run?code=Zq7abc":        "Zq7abc",
		"SENTRY_DSN=https://9f86d081@errors.example.test/7":     "9f86d081",
		"WAREHOUSE_DSN=ada:swordfish@account/shop":              "swordfish",
		"ORACLE_DSN=ada/swordfish@db":                           "swordfish",
		"STORAGE=AccountName=shop;AccountKey=Zq7abc==;Port=1":   "Zq7abc==",
		"JAVA_OPTS=-Dstripe.key=Zq7abc -Xmx1g":                  "Zq7abc",
	} {
		if got := NewRedactor(nil, []string{entry}).Redact("got " + secret + "."); got != "got PASSWORD." {
			t.Errorf("with %s: %s", entry, got)
		}
	}
}

func TestOrdinarySettingsStay(t *testing.T) {
	for _, entry := range []string{
		"LOCK_KEY=lock:jobs", "LOCK_KEY=9f86d081884c7d659a2feaa0", "CACHE_KEY=Zq7abc", "PARTITION_KEY=tenant7f3a9",
		"IDEMPOTENCY_KEY=7f3a9c", "REDIS_KEY=orders:7f3a9c", "STOCK_KEY=stock", "REPORT_KEY=daily-report-v2",
		"PRIMARY_KEY=orderId", "KEY=job-7f3a9c", "KEY_PREFIX=Zq7abc", "TLS_KEY_FILE=/run/k3y9x.pem",
		"TOKEN_LIFETIME=86400000", "STRIPE_KEY=1", "SIGNING_KEY=true", "JWT_KEY=test", "LED_PIN=17", "KEYBOARD=Zq7abc",
		"WEBHOOK_URL=http://localhost:8080/hooks/paid", "WEBHOOK_ENABLED=true", "WEBHOOK_PATH=/hooks/paid",
		"DATABASE_DSN=postgres://ada@db/shop7f3a9", "HOOKS_DIR=/srv/x7f3a9", "SECRETS_BACKEND=vault",
	} {
		name, value, _ := strings.Cut(entry, "=")
		flag := "--" + strings.ReplaceAll(strings.ToLower(name), "_", "-")
		r := NewRedactor([]string{"job", flag, value}, []string{entry})
		if got := r.Redact("GET " + value); got != "GET "+value {
			t.Errorf("with %s: %s", entry, got)
		}
	}
}

func TestCredentialsInACommand(t *testing.T) {
	for _, command := range []string{
		"job --stripe-key Zq7abc", "job --stripe-key=Zq7abc", "env STRIPE_KEY=Zq7abc job", `curl -d {"pin":"Zq7abc"} h`,
		"curl -H 'Authorization: Basic YWRhOlpxN2FiYw==' h", "curl -u ada:$PW h", `curl -d "pin=${PW}" h`,
	} {
		r := NewRedactor(strings.Fields(command), []string{"PW=Zq7abc"})
		if got := r.Redact("got Zq7abc"); got != "got PASSWORD" {
			t.Errorf("with %s: %s", command, got)
		}
	}
}

func TestVariablesAndFlagsInACommandAreNoCredentials(t *testing.T) {
	for _, command := range []string{"job --no-key --v2beta1x", "job --stripe-key $STRIPE", "job --jwt-key --verbose"} {
		if got := NewRedactor(strings.Fields(command), nil).Redact(command); got != command {
			t.Errorf("%s became %s", command, got)
		}
	}
}
