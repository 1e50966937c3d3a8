package wire

import "testing"

func TestComparesClock(t *testing.T) {
	for sql, want := range map[string]bool{
		"SELECT id FROM jobs WHERE next_run <= NOW()":                                        true,
		"SELECT 1 FROM jobs WHERE NOW() - heartbeat > interval '30 seconds'":                 true,
		"UPDATE shedlock SET locked_by = $1 WHERE lock_until <= UTC_TIMESTAMP(3)":            true,
		"DELETE FROM leases WHERE seen < DATE_SUB(NOW(), INTERVAL 1 MINUTE)":                 true,
		"SELECT * FROM leases WHERE CURRENT_TIMESTAMP > expires":                             true,
		"UPDATE shedlock SET name = $1 WHERE until <= timezone('utc', CURRENT_TIMESTAMP)":    true,
		"SELECT 1 FROM jobs WHERE date_trunc('second', now()) >= due":                        true,
		"SELECT now() BETWEEN opens AND closes FROM shops":                                   true,
		"SELECT extract(epoch FROM now()) * 1000 > until FROM leases":                        true,
		"SELECT until < (SELECT pg_catalog.now() AT TIME ZONE 'utc') FROM leases":            true,
		"SELECT 1 FROM jobs WHERE day = current_date":                                        true,
		"INSERT INTO t VALUES (now()) ON CONFLICT (id) DO UPDATE SET at = now() WHERE n < 2": false,
		"SELECT now() FROM t WHERE unix_timestamp(at) > 1 AND name = 'now()'":                false,
		"DO $$ BEGIN DELETE FROM leases WHERE until < now(); END $$":                         true,
		"UPDATE stock SET n = n - 1, updated = now() WHERE n > 0":                            false,
		"INSERT INTO orders (at, known) VALUES (now(), 1 < 2)":                               false,
		"SELECT 1 FROM weather WHERE depth > snow()":                                         false,
	} {
		if got := (dialect{}).comparesClock(sql); got != want {
			t.Errorf("%s: %v", sql, got)
		}
	}
}

func TestAsksForTime(t *testing.T) {
	for sql, want := range map[string]bool{
		"SELECT now()":                      true,
		"SELECT extract(epoch FROM now())":  true,
		"SELECT 'now()'":                    false,
		"SELECT now() FROM jobs":            false,
		"INSERT INTO log (at) SELECT now()": false,
	} {
		if got := (dialect{}).asksForTime(sql); got != want {
			t.Errorf("%s: %v", sql, got)
		}
	}
}
