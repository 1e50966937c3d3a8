package redisadmin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Member is a node of a Redis Cluster, as one of the nodes sees it.
type Member struct {
	ID                      string
	Myself, Primary, Failed bool
	// Follows is the ID of a replica's primary.
	Follows string

	epoch int64
	slots [][2]int // inclusive ranges
}

// Serves reports whether the member owns a slot.
func (m Member) Serves(slot int) bool {
	return slices.ContainsFunc(m.slots, func(r [2]int) bool { return r[0] <= slot && slot <= r[1] })
}

// Members returns the nodes that a node knows, including itself. The result is not empty.
func Members(ctx context.Context, c Conn) ([]Member, error) {
	text, err := c.Do(ctx, "CLUSTER", "NODES").Text()
	if err != nil {
		return nil, fmt.Errorf("list the cluster's nodes: %w", err)
	}
	return parseMembers(text)
}

// Myself returns a node as it sees itself.
func Myself(ctx context.Context, c Conn) (Member, error) {
	members, err := Members(ctx, c)
	if i := slices.IndexFunc(members, func(m Member) bool { return m.Myself }); i >= 0 {
		return members[i], nil
	}
	return Member{}, errors.Join(err, errors.New("the node does not list itself"))
}

// parseMembers reads lines such as
//
//	07c3... 127.0.0.1:30004@31004 myself,slave e7d1... 0 1426238317239 4 connected
//	67ed... 127.0.0.1:30002@31002 master - 0 1426238316232 2 connected 5461-10922 [93->-292f...]
func parseMembers(text string) ([]Member, error) {
	var all []Member
	for line := range strings.Lines(text) {
		const idAt, flagsAt, followsAt, epochAt, slotsAt = 0, 2, 3, 6, 8
		fields := strings.Fields(line)
		if len(fields) < slotsAt {
			return nil, fmt.Errorf("cannot parse a line of CLUSTER NODES: %q", line)
		}
		flags := strings.Split(fields[flagsAt], ",")
		m := Member{
			ID: fields[idAt], Myself: slices.Contains(flags, "myself"), Primary: slices.Contains(flags, Master),
			Failed: slices.Contains(flags, "fail"), Follows: strings.TrimPrefix(fields[followsAt], "-"),
		}
		var err error
		if m.epoch, err = strconv.ParseInt(fields[epochAt], 10, 64); err != nil {
			return nil, fmt.Errorf("epoch in %q: %w", line, err)
		}
		for _, f := range fields[slotsAt:] {
			if strings.HasPrefix(f, "[") {
				continue // a slot that is being migrated
			}
			first, last, isRange := strings.Cut(f, "-")
			if !isRange {
				last = first
			}
			a, errA := strconv.Atoi(first)
			b, errB := strconv.Atoi(last)
			if err := errors.Join(errA, errB); err != nil {
				return nil, fmt.Errorf("slots in %q: %w", line, err)
			}
			m.slots = append(m.slots, [2]int{a, b})
		}
		all = append(all, m)
	}
	if len(all) == 0 {
		return nil, errors.New("CLUSTER NODES lists no node")
	}
	return all, nil
}

const slotCount = 16384

// Slot returns the slot of a key: the CRC16 (XMODEM) of its hash tag, or of the whole key if it
// has none, as the Redis Cluster specification defines it.
func Slot(key string) int {
	if _, rest, ok := strings.Cut(key, "{"); ok {
		if tag, _, closed := strings.Cut(rest, "}"); closed && tag != "" {
			key = tag
		}
	}
	crc := uint16(0)
	for _, b := range []byte(key) {
		crc ^= uint16(b) << 8
		for range 8 {
			if crc&0x8000 != 0 {
				crc = crc<<1 ^ 0x1021
			} else {
				crc <<= 1
			}
		}
	}
	return int(crc % slotCount)
}
