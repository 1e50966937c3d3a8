package secret

import "testing"

func TestKnownSecretsAreFoundInAnyEncoding(t *testing.T) {
	r := NewRedactor([]string{"postgres://db/shop?password=Zq7query&sslmode=disable"}, []string{"SECRET_KEY_BASE=Zq7rails", "API_TOKEN=Zq7/a b<é", "PRIVATE_KEY=--\nZq7-a-line-of-a-key\n--"})
	for _, form := range []string{
		"Zq7/a b<é", "Zq7%2Fa+b%3C%C3%A9", "Zq7%2fa%20b%3c%c3%a9", "Zq7/a%20b%3C%C3%A9", "Zq7%252Fa%2520b%253C%25C3%25A9",
		`Zq7\/a b\u003c\u00e9`, `Zq7/a b<\xc3\xa9`, "Zq7query", "Zq7-a-line-of-a-key", "Zq7rails",
	} {
		if got := r.Redact("1%20" + form + "2"); got != "1%20PASSWORD2" {
			t.Errorf("%q became %q", form, got)
		}
	}
}

func TestATruncatedSecretIsHidden(t *testing.T) {
	r := NewRedactor(nil, []string{"API_TOKEN=Zq8fK2mW9xLp4Rt7", "DB_PASSWORD=scheduler"})
	for text, want := range map[string]string{
		"near 'Zq8fK2mW9xLp4R...' at line 1": "near 'PASSWORD...' at line 1",
		"LINE 1: ...9xLp4Rt7', 'Zq8f...":     "LINE 1: ...PASSWORD', 'PASSWORD...",
		"Zq... ...t7":                        "Zq... ...t7",
		"waiting for the schedule...":        "waiting for the schedule...",
	} {
		if got := r.Redact(text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}

func TestValuesInJSONAndQueries(t *testing.T) {
	for text, want := range map[string]string{
		`{"token": "Zq7", "password_hash":"Zq7"}`: `{"token": "PASSWORD", "password_hash":"PASSWORD"}`,
		"/a?b=1&sig=Zq7": "/a?b=1&sig=PASSWORD",
		`{"token": 7}`:   `{"token": 7}`,
	} {
		if got := Redact(text); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAWordAsAPasswordDamagesNothingElse(t *testing.T) {
	for password, text := range map[string]string{
		"test":      "holdfast test -- python3 test_job.py",
		"postgres":  "postgres://postgres@db/postgres",
		"lock":      "no worker took a lock",
		"1":         "dial 127.0.0.1:1",
		"shop":      "shopping at shop/main.py:3, shop://db, --shop",
		"scheduler": "File \"scheduler.py\", line 3",
		"1234":      "PX 123456",
	} {
		if got := NewRedactor(nil, []string{"DB_PASSWORD=" + password}).Redact(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
		if got := Without(text, password); got != text {
			t.Errorf("%q became %q without %q", text, got, password)
		}
		if got := Without("redis://u:"+password+"@db", password); got != "redis://u:***@db" {
			t.Errorf("%q is shown in %q", password, got)
		}
	}
	if got := NewRedactor(nil, []string{"DB_PASSWORD=shop"}).Redact("rejected shop."); got != "rejected PASSWORD." {
		t.Error(got)
	}
}

func TestAPasswordThatRepeatsItsUser(t *testing.T) {
	r := NewRedactor(nil, []string{"DATABASE_URL=postgresql://book:book@db/book", "OTHER_URL=redis://x9y8z7:x9y8z7@db"})
	const text, want = "POST /book, postgresql://book:book@db, x9y8z7", "POST /book, postgresql://book:PASSWORD@db, PASSWORD"
	if got := r.Redact(text); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
