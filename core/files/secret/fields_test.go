package secret

import (
	"strings"
	"testing"
)

func TestFieldsThatAreNamedLikeSecrets(t *testing.T) {
	for _, form := range []string{
		`{"pin": "#", "seat": 7}`, `{"seat":7,"pin":#}`, `curl -d "{\"pin\": \"#\"}" h`, `{'cardPin': b'#'}`,
		`{"card": {"cvc": #}}`, `{"body": "seat=7&otp_code=#"}`, `{"password_new": "#"}`, `{"pin"=>"#"}`,
		"curl -d pin=#&seat=7 h", "curl -F 'card[cvv]=#' h", "curl -d token=# h", "http h pin:=#", "/pay?seat=7&pin=#",
		"<card><pin>#</pin></card>", "{ seat: 7, pin: '#' }", "Card(passcode=#)", `{"jwt": "#"}`,
	} {
		want := strings.Replace(form, "#", Word, 1)
		if got := Redact(strings.Replace(form, "#", "4821", 1)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestOrdinaryFieldsStay(t *testing.T) {
	for _, text := range []string{
		`{"pin": true, "pinned": "4821", "spin": 4821}`, `{"pin": 1}`, "SET lock:pin:4821", "shipping=4821",
		"pin == 4821", `{"fencing_token": 4821}`, "CredentialsError: missing", "a basic test", "Basic realm=shop",
	} {
		if got := Redact(text); got != text {
			t.Errorf("%s became %s", text, got)
		}
	}
}

func TestBasicCredentialsNeedNoLabel(t *testing.T) {
	if got := Redact("request Basic YWRhOng= 200"); got != "request Basic PASSWORD 200" {
		t.Error(got)
	}
}
