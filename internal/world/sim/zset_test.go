package sim

import "testing"

// A score has a type of its own in RESP3, so no string of such a reply may be formatted as a number.
func TestAMemberThatLooksLikeANumberKeepsItsDigits(t *testing.T) {
	inTracedWorld(t, single(1), func(s testWorld) {
		rdb := s.redis("c1", "n1")
		defer rdb.Close()
		s.expect(rdb, "ZADD queue 1 007 2 008 3 009", "3")
		s.expect(rdb, "ZRANGE queue 0 -1 WITHSCORES", "[007 1 008 2 009 3]")
		s.say(rdb, "HELLO 3")
		s.expect(rdb, "ZRANGE queue 0 -1 WITHSCORES", "[[007 1] [008 2] [009 3]]")
		s.expect(rdb, "ZPOPMIN queue 2", "[[007 1] [008 2]]")
	})
}
