package wire

import "fmt"

func bulk(text string) string { return fmt.Sprintf("$%d\r\n%s\r\n", len(text), text) }

func command(words ...string) string {
	text := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		text += bulk(word)
	}
	return text
}

func push(words ...string) string { return ">" + command(words...)[1:] }

var redisConversations = []conversation{
	{"housekeeping in a pipeline", Redis, []turn{
		{command("AUTH", "Zq7") + command("HELLO", "3", "AUTH", "u", "Zq7"), "", "+OK\r\n%1\r\n+a\r\n*0\r\n", nil},
		{command("PING") + command("get", "k") + command("PING"), "GET k", "+PONG\r\n$-1\r\n+PONG\r\n", []string{"nil"}},
		{command("EVAL", "return 1", "1", "k"), "EVAL k", "*2\r\n:1\r\n_\r\n", []string{"1 nil"}},
	}},
	{"data that looks like a message", Redis, []turn{
		{command("HGETALL", "m"), "HGETALL m", command("message", "hello", "to", "a"), []string{"message hello to a"}},
		{command("LRANGE", "l"), "LRANGE l", command("subscribe", "a", "1"), []string{"subscribe a 1"}},
		{command("LRANGE", "l"), "LRANGE l", command("message", "a", "b"), []string{"message a b"}},
		{command("GET", "k"), "GET k", bulk("QUEUED"), []string{"QUEUED"}},
	}},
	{"subscriptions in RESP2", Redis, []turn{
		{command("SUBSCRIBE", "a", "b"), "SUBSCRIBE a b", command("subscribe", "a", "1") + command("message", "a", "m") + command("subscribe", "b", "2"), []string{"subscribe b 2"}},
		{command("PING"), "", command("message", "a", "m") + command("pong", ""), nil},
		{command("UNSUBSCRIBE"), "UNSUBSCRIBE", command("unsubscribe", "a", "1") + command("message", "b", "m") + command("unsubscribe", "b", "0"), []string{"unsubscribe b 0"}},
		{command("SUBSCRIBE", "a", "b"), "SUBSCRIBE a b", "-NOPERM\r\n", []string{"NOPERM"}},
		{command("LRANGE", "l"), "LRANGE l", command("message", "a", "b"), []string{"message a b"}},
	}},
	{"subscriptions in RESP3", Redis, []turn{
		{command("SUBSCRIBE", "a"), "SUBSCRIBE a", push("subscribe", "a", "1"), []string{"subscribe a 1"}},
		{command("LRANGE", "l"), "LRANGE l", push("message", "a", "m") + push("invalidate", "k") + command("message", "a", "b"), []string{"message a b"}},
		{command("GET", "k"), "GET k", push("sunsubscribe", "c", "0") + "|1\r\n+ttl\r\n:3\r\n" + bulk("v"), []string{"v"}},
	}},
	{"inline commands", Redis, []turn{
		{"\r\nset k \"a b\"\n*0\r\nPING\r\nincr n\r\n", "SET k a b; INCR n", "+OK\r\n+PONG\r\n:1\r\n", []string{"OK", "1"}},
		{command(""), "(empty)", "-ERR unknown\r\n", []string{"ERR unknown"}},
	}},
	{"commands without replies", Redis, []turn{
		{"CLIENT REPLY SKIP\r\nINCR a\r\nINCR b\r\n", "INCR a; INCR b", ":2\r\n", []string{"2"}},
		{"CLIENT REPLY OFF\r\nINCR a\r\nCLIENT REPLY ON\r\nINCR b\r\n", "INCR a; INCR b", "+OK\r\n:3\r\n", []string{"3"}},
	}},
	{"secrets", Redis, []turn{
		{command("HSET", "u", "name", "a", "password", "Zq7"), "HSET u name a password PASSWORD", ":2\r\n", []string{"2"}},
		{command("SET", "u:1:api_token", "Zq7", "EX", "60"), "SET u:1:api_token PASSWORD EX 60", "+OK\r\n", []string{"OK"}},
		{command("SETEX", "secret:1", "60", "Zq7"), "SETEX secret:1 60 PASSWORD", "+OK\r\n", []string{"OK"}},
		{command("HMGET", "u", "password", "pin"), "HMGET u password pin", command("Zq7", "1234"), []string{"PASSWORD PASSWORD"}},
		{command("HGETALL", "u"), "HGETALL u", command("name", "a", "password", "Zq7"), []string{"name a password PASSWORD"}},
		{"MULTI\r\nHGET u password\r\nEXEC\r\n", "MULTI; HGET u password; EXEC", "+OK\r\n+QUEUED\r\n" + command("Zq7"), []string{"", "", "PASSWORD"}},
		{command("SET", "k", "\x80\x04Zq7"), "SET k <5 bytes>", "-ERR unknown, with args beginning with: 'Zq7'\r\n", []string{"ERR unknown"}},
	}},
}
