package redistrace

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/world/redis/keyspace"
	"github.com/holdfast-io/holdfast/internal/world/redis/redisadmin"
)

// Snapshot reads the traced keys of a node over a single connection.
func (t *Trace) Snapshot(ctx context.Context, c redisadmin.Conn) (keyspace.Space, error) {
	found := keyspace.Space{}
	return found, redisadmin.EachDatabase(ctx, c, func(db int) error { return t.readDatabase(ctx, c, db, found) })
}

func (t *Trace) readDatabase(ctx context.Context, c redisadmin.Conn, db int, found keyspace.Space) error {
	names, err := c.Do(ctx, "KEYS", "*").StringSlice()
	if err != nil {
		return err
	}
	slices.Sort(names)
	for _, name := range names {
		id := keyspace.ID{DB: db, Name: name}
		k, err := t.readValue(ctx, c, id)
		if err == nil {
			k.Expire, err = readExpiry(ctx, c, name)
		}
		switch {
		case err == nil:
			found[id] = k
		case !errors.Is(err, redis.Nil): // or it has expired meanwhile
			return fmt.Errorf("read %s: %w", name, err)
		}
	}
	return nil
}

func (t *Trace) readValue(ctx context.Context, c redisadmin.Conn, id keyspace.ID) (*keyspace.Key, error) {
	kind, err := c.Do(ctx, "TYPE", id.Name).Text()
	k := &keyspace.Key{Kind: keyspace.Other}
	switch kind {
	case "none":
		return nil, redis.Nil
	case "string":
		k.Kind = keyspace.Text
		k.Value, err = c.Do(ctx, "GET", id.Name).Text()
		if _, counted := t.owners.counters.Load(id); counted && cluster.IsNumber(k.Value) {
			k.Kind = keyspace.Counter
		}
	case "hash":
		k.Kind, k.Fields = keyspace.Hash, map[string]string{}
		var reply any
		reply, err = c.Do(ctx, "HGETALL", id.Name).Result()
		fields, _ := reply.(map[any]any)
		for field, value := range fields {
			k.Fields[fmt.Sprint(field)] = fmt.Sprint(value)
		}
		if err == nil && t.fields().Knows(id.DB, id.Name) {
			err = readFieldExpiries(ctx, c, id.Name, k)
		}
	case "zset":
		k.Kind, k.Fields = keyspace.Sorted, map[string]string{}
		var pairs []any
		pairs, err = c.Do(ctx, "ZRANGE", id.Name, 0, -1, "WITHSCORES").Slice()
		for _, p := range pairs {
			if pair, _ := p.([]any); len(pair) == 2 {
				score, _ := pair[1].(float64)
				k.Rate(fmt.Sprint(pair[0]), score)
			}
		}
	}
	return k, err
}

// readFieldExpiries adds the expiry times of its fields to a hash.
func readFieldExpiries(ctx context.Context, c redisadmin.Conn, name string, k *keyspace.Key) error {
	fields := slices.Sorted(maps.Keys(k.Fields))
	if len(fields) == 0 {
		return redis.Nil
	}
	args := []any{"HPEXPIRETIME", name, "FIELDS", len(fields)}
	for _, field := range fields {
		args = append(args, field)
	}
	times, err := c.Do(ctx, args...).Int64Slice()
	for i, at := range times {
		if isAbsent := at == -2; isAbsent {
			delete(k.Fields, fields[i])
		}
		k.SetFieldExpiry(fields[i], max(at, 0))
	}
	return err
}

// readExpiry returns [keyspace.Key.Expire]. The transaction reads the clock and the TTL together.
func readExpiry(ctx context.Context, c redisadmin.Conn, name string) (int64, error) {
	queued := errors.Join(c.Do(ctx, "MULTI").Err(), c.Do(ctx, "TIME").Err(), c.Do(ctx, "PTTL", name).Err())
	reply, err := c.Do(ctx, "EXEC").Slice()
	if err := errors.Join(queued, err); err != nil {
		return 0, err
	}
	var seconds, micros, left int64
	if _, err := fmt.Sscanf(fmt.Sprint(reply), "[[%d %d] %d]", &seconds, &micros, &left); err != nil {
		return 0, fmt.Errorf("TIME and PTTL returned %v", reply)
	}
	switch left {
	case -2:
		return 0, redis.Nil
	case -1:
		return 0, nil
	}
	return seconds*1000 + micros/1000 + left, nil
}

// Reset starts again from a snapshot, after the stream was interrupted or the node replaced its data.
// Keys that are gone or have another owner were lost, or have expired. If the node kept running
// while the snapshot was taken, mark is the argument of an ECHO that was sent just before it.
func (n *Node) Reset(snapshot keyspace.Space, now time.Time, mark string) {
	n.script, n.ended, n.notices, n.waiting, n.backlog = nil, nil, nil, nil, nil
	if mark != "" {
		n.backlog = &backlog{mark: mark, keys: keyspace.Space{}}
	}
	for _, id := range keyspace.SortedKeys(n.Keys) {
		n.reportExpiredFields(id, now)
		switch k := n.Keys[id]; {
		case k == nil:
		case k.Same(snapshot[id]) || k.Told:
		case k.Over(now):
			n.emitPseudo(history.Expired, now, id, nil)
		case n.emitLostFields(id, k, snapshot[id], now):
		default:
			n.emitPseudo(history.Lostkeys, now, id, nil)
		}
	}
	n.Keys = snapshot
}

// backlog is the part of a new stream that the snapshot already includes:
//
//	0     the node is back; MONITOR runs
//	0.01  c2's SET writes a token                    in the stream
//	0.35  KEYS, GET: the key holds that token        in the snapshot
//	0.35  the stream is read: c1's failed release comes first
//
// Applied to the snapshot, it would attribute the token to c1. It is therefore used only to learn
// who wrote which token.
type backlog struct {
	mark   string
	keys   keyspace.Space // according to the stream alone
	client string         // of the script whose commands may follow
}

func (n *Node) catchUp(c keyspace.Command) {
	b := n.backlog
	client := b.client
	if c.From != "lua" {
		client, _ = n.source.Sender(c)
	}
	events := slices.DeleteFunc(n.notices, func(notice keyspace.Notice) bool {
		if notice.ByItself() {
			delete(b.keys, notice.ID)
		}
		return notice.ByItself()
	})
	n.notices = nil
	for _, id := range b.keys.Wiped(c) {
		delete(b.keys, id)
	}
	b.keys.Swap(c)
	switch {
	case c.Name == "ECHO" && len(c.Args) == 2 && c.Args[1] == b.mark:
		n.backlog = nil
		n.attribute(n.Keys, keyspace.SortedKeys(n.Keys), unknownWriter)
	case keyspace.IsScript(c.Name):
		b.client = client
	default:
		b.keys.Apply(c, events)
		n.attribute(b.keys, n.named(c), client)
	}
}

// attribute gives the tokens in these keys a writer, unless they have one.
func (n *Node) attribute(keys keyspace.Space, ids []keyspace.ID, client string) {
	for _, id := range ids {
		n.trace.describe(id, keys[id], client)
	}
}

// CatchingUp reports whether the stream has not yet reached the mark given to [Node.Reset].
func (n *Node) CatchingUp() bool { return n.backlog != nil }
