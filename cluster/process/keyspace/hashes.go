package keyspace

import (
	"slices"
	"strings"
	"time"
)

func setFields(k *Key, c *change) {
	for i := 2; i+1 < len(c.Args); i += 2 {
		k.Fields[c.Args[i]] = c.Args[i+1]
		delete(k.due, c.Args[i])
	}
}

func incrementField(k *Key, c *change) {
	if len(c.Args) < 4 {
		return
	}
	before, there := k.Fields[c.Args[2]]
	if !there {
		before = "0"
	}
	after := sum(before, c.Args[3])
	k.Fields[c.Args[2]] = after
	c.reply = after
}

func deleteFields(k *Key, c *change) {
	names := c.Args[2:]
	if c.Name == "HGETDEL" {
		names = fieldsAfter(c.Args, 1)
	}
	for _, name := range names {
		delete(k.Fields, name)
		delete(k.due, name)
	}
}

// setFieldsUntil applies HSETEX, which sets all of its fields or none.
func setFieldsUntil(k *Key, c *change) {
	until, keeps := c.until()
	names := fieldsAfter(c.Args, 2)
	for i, name := range names {
		k.Fields[name] = c.Args[len(c.Args)-2*(len(names)-i)+1]
		if !keeps {
			k.setFieldExpiry(name, until)
		}
	}
}

// expireFields applies the commands that change the TTL of fields.
func expireFields(k *Key, c *change) {
	until, _ := c.until()
	is := func(word string) bool { return len(c.Args) > 3 && strings.EqualFold(c.Args[3], word) }
	for _, name := range fieldsAfter(c.Args, 1) {
		_, there := k.Fields[name]
		had, has := k.due[name]
		if !there || is("NX") && has || is("XX") && !has || is("GT") && (!has || until <= had) || is("LT") && has && until >= had {
			continue
		}
		k.setFieldExpiry(name, until)
		if until != 0 && until <= c.Shown.UnixMilli() {
			delete(k.Fields, name) // at once
		}
	}
}

// setFieldExpiry sets a field's expiry time; 0 means none.
func (k *Key) setFieldExpiry(field string, at int64) {
	if at == 0 {
		delete(k.due, field)
		return
	}
	if k.due == nil {
		k.due = make(map[string]int64)
	}
	k.due[field] = at
}

// Lapse removes the expired fields. The server's event for them does not name the fields, and is sent
// only when the server notices the expiry.
func (k *Key) Lapse(now time.Time) {
	for name, at := range k.due {
		if at < now.UnixMilli() {
			delete(k.Fields, name)
			delete(k.due, name)
		}
	}
}

// fieldsAfter returns the field names that follow "FIELDS numfields" in the newer hash commands. step is
// the distance between names.
func fieldsAfter(args []string, step int) []string {
	at := slices.IndexFunc(args, func(a string) bool { return strings.EqualFold(a, "FIELDS") })
	if at < 0 || at+2 > len(args) {
		return nil
	}
	var names []string
	for i := at + 2; i < len(args); i += step {
		names = append(names, args[i])
	}
	return names
}
