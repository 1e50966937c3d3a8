package keyspace

import (
	"math/big"
	"strconv"
	"strings"
)

// set applies a command that overwrites a key with a string.
func set(k *Key, c *change) {
	valueAt := 2
	if strings.HasSuffix(c.Name, "SETEX") {
		valueAt = 3
	}
	until, keeps := c.until()
	if keeps {
		until = k.Expire
	}
	*k = Key{Kind: Text, Expire: until}
	if len(c.Args) > valueAt {
		k.Value = c.Args[valueAt]
	}
}

func setMany(c *change) {
	c.answer(false)
	for i := 1; i+1 < len(c.Args); i += 2 {
		if c.did("set", c.id(i)) {
			c.ks[c.id(i)] = &Key{Kind: Text, Value: c.Args[i+1]}
			c.answer(true)
		}
	}
}

// setManyUntil applies MSETEX, whose keys share one expiry.
func setManyUntil(c *change) {
	until, keeps := c.until()
	c.answer(c.did("set", c.id(2)))
	for i := range countedKeys(c.Command, 1) {
		id := c.id(2 + 2*i)
		if !c.did("set", id) {
			continue
		}
		k := &Key{Kind: Text, Value: c.Args[3+2*i], Expire: until}
		if was := c.ks[id]; keeps && was != nil {
			k.Expire = was.Expire
		}
		c.ks[id] = k
	}
}

// incrementUntil applies INCREX. Its bounds are not modeled, so the number is unknown afterwards.
func incrementUntil(k *Key, c *change) {
	k.Kind, k.Value = Counter, ""
	if c.did("expire", c.id(1)) || c.did("persist", c.id(1)) {
		expire(k, c)
	}
}

// readable reports whether the key's string value is known. An absent key counts as an empty string.
func (k *Key) readable() bool {
	return k.Kind == absent || k.Kind == Text || k.Kind == Counter && k.Value != ""
}

func appendTo(k *Key, c *change) {
	if !k.readable() || len(c.Args) < 3 {
		k.Kind, k.Value = Other, ""
		return
	}
	k.Kind, k.Value = Text, k.Value+c.Args[2]
}

func setRange(k *Key, c *change) {
	const offsetAt, valueAt = 2, 3
	at, err := strconv.Atoi(c.Args[min(offsetAt, len(c.Args)-1)])
	if !k.readable() || err != nil || len(c.Args) <= valueAt {
		k.Kind, k.Value = Other, ""
		return
	}
	b := []byte(k.Value)
	if end := at + len(c.Args[valueAt]); end > len(b) {
		b = append(b, make([]byte, end-len(b))...)
	}
	copy(b[at:], c.Args[valueAt])
	k.Kind, k.Value = Text, string(b)
}

// increment applies INCR and related commands. If the old value is unknown, so is the new one.
func increment(k *Key, c *change) {
	by := "1"
	if len(c.Args) > 2 {
		by = c.Args[2]
	}
	if strings.HasPrefix(c.Name, "DECR") {
		by = strings.TrimPrefix("-"+by, "--")
	}
	switch {
	case k.Kind == absent:
		k.Value = sum("0", by)
	case k.readable():
		k.Value = sum(k.Value, by)
	}
	k.Kind = Counter
	c.reply = k.Value
}

// sum adds two numbers as Redis does: fractions are computed as long doubles with a 64-bit mantissa and
// formatted with up to 17 decimal places. It returns "" if either is not a number.
func sum(a, b string) string {
	x, errX := strconv.ParseInt(a, 10, 64)
	y, errY := strconv.ParseInt(b, 10, 64)
	if errX == nil && errY == nil {
		return strconv.FormatInt(x+y, 10)
	}
	const bits, places = 64, 17
	f, _, errF := big.ParseFloat(a, 10, bits, big.ToNearestEven)
	g, _, errG := big.ParseFloat(b, 10, bits, big.ToNearestEven)
	if errF != nil || errG != nil || f.IsInf() || g.IsInf() {
		return ""
	}
	return strings.TrimRight(strings.TrimRight(f.Add(f, g).Text('f', places), "0"), ".")
}
