package wire

import "testing"

func TestMayStoreNullInJoin(t *testing.T) {
	for text, want := range map[string]bool{
		"UPDATE a JOIN b USING (id) SET b.n = NULL":                    true,
		"UPDATE a, b SET a.n = 1, b.n = ?":                             true,
		"update ignore (a, b) set n = m":                               true,
		"UPDATE a LEFT JOIN b ON a.id = b.id SET a.n = b.n":            true,
		"UPDATE a STRAIGHT_JOIN b SET b.n = b.n / 0":                   true,
		"UPDATE a, b SET b.n = (SELECT n FROM c)":                      true,
		"BEGIN; PREPARE s FROM 'UPDATE a, b SET b.n = ?'":              true,
		"UPDATE a, b SET `b`.`n` = `b`.`n` - 1, s = 'x' WHERE a.n = ?": false,
		"UPDATE a, b SET at = NOW(3) + INTERVAL 5 SECOND; DO NULL":     false,
		"UPDATE a USE INDEX (i, j) SET n = NULL, m = ?":                false,
		"UPDATE a SET n = (SELECT m FROM b JOIN c)":                    false,
		"INSERT a VALUES (1) ON DUPLICATE KEY UPDATE n = ?, m = ?":     false,
		"INSERT a VALUES ('UPDATE a, b SET n = NULL')":                 false,
	} {
		if got := (dialect{mysql: true}).mayStoreNullInJoin(text); got != want {
			t.Errorf("%s: got %t", text, got)
		}
	}
}
