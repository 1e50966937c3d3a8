package sim

import (
	"fmt"
	"slices"
	"testing"
)

// TestScanFindsWhatStays: keys come and go between the pages of a scan, and those that
// are there all the while are found.
func TestScanFindsWhatStays(t *testing.T) {
	inTracedWorld(t, single(1), func(s testWorld) {
		rdb := s.redis("c1", "n1")
		defer rdb.Close()
		for i := range 100 {
			s.ok("SET", rdb.Set(s.ctx, fmt.Sprintf("stays:%d", i), "", 0).Err())
			s.ok("SET", rdb.Set(s.ctx, fmt.Sprintf("goes:%d", i), "", 0).Err())
		}
		found, pages, cursor := map[string]bool{}, 0, uint64(0)
		for {
			keys, next, err := rdb.Scan(s.ctx, cursor, "stays:*", 10).Result()
			s.ok("SCAN", err)
			for _, k := range keys {
				found[k] = true
			}
			if cursor = next; cursor == 0 {
				break
			}
			s.ok("DEL", rdb.Del(s.ctx, fmt.Sprintf("goes:%d", pages)).Err())
			s.ok("SET", rdb.Set(s.ctx, fmt.Sprintf("comes:%d", pages), "", 0).Err())
			pages++
		}
		if len(found) != 100 || pages < 10 {
			t.Errorf("%d of 100 keys on %d pages", len(found), pages)
		}
		s.ok("HSET", rdb.HSet(s.ctx, "hash", "b", "2", "a", "1").Err())
		if keys, next := rdb.ScanType(s.ctx, 0, "", 1000, "HASH").Val(); next != 0 || !slices.Equal(keys, []string{"hash"}) {
			t.Errorf("hashes are %q, and there are more at %d", keys, next)
		}
		if fields, next := rdb.HScan(s.ctx, "hash", 0, "b", 1).Val(); next != 0 || !slices.Equal(fields, []string{"b", "2"}) {
			t.Errorf("fields are %q, and there are more at %d", fields, next)
		}
	})
}
