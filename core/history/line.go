package history

import "strconv"

// appendEvent appends an event as encoding/json would write it. Every run is hashed
// event by event, and encoding by reflection would cost as much as a check.
func appendEvent(b []byte, e *Event) []byte {
	o := object(append(b, '{'))
	o.number("t", e.T)
	if e.Op != nil {
		o.open("op")
		o.op(e.Op)
	}
	if e.Nemesis != nil {
		o.open("nemesis")
		o.nemesis(e.Nemesis)
	}
	if e.Server != nil {
		o.open("server")
		o.server(e.Server)
	}
	if e.Resource != nil {
		o.open("resource")
		o.resource(e.Resource)
	}
	if e.Stall != nil {
		o.open("stall")
		o.stall(e.Stall)
	}
	if e.Entry != nil {
		o.open("entry")
		o.entry(e.Entry)
	}
	if e.Request != nil {
		o.open("request")
		o.request(e.Request)
	}
	return append(o, '}')
}

func (o *object) op(v *Op) {
	o.number("process", int64(v.Process))
	o.text("client", v.Client)
	o.text("f", v.F)
	o.text("type", string(v.Type))
	o.textIfAny("lock", v.Lock)
	o.numberIfAny("thread", int64(v.Thread))
	o.textIfAny("mode", v.Mode)
	o.numberIfAny("acq", int64(v.Acq))
	o.fence(v.Fence)
	o.numberIfSet("until", v.Until)
	o.numberIfSet("deadline", v.Deadline)
	o.numberIfSet("version", v.Version)
	o.textIfAny("code", v.Code)
	o.textIfAny("error", v.Error)
	o.trueIfSet("running", v.Running)
	o.trueIfSet("notified", v.Notified)
	o.trueIfSet("retried", v.Retried)
	o.close()
}

func (o *object) trueIfSet(key string, set bool) {
	if set {
		o.key(key)
		*o = strconv.AppendBool(*o, true)
	}
}

func (o *object) nemesis(v *Nemesis) {
	o.number("id", int64(v.ID))
	o.text("fault", v.Fault)
	o.text("phase", v.Phase)
	if len(v.On) > 0 {
		o.key("on")
		*o = append(*o, '[')
		for i, on := range v.On {
			if i > 0 {
				*o = append(*o, ',')
			}
			*o = appendText(*o, on)
		}
		*o = append(*o, ']')
	}
	o.textIfAny("deed", v.Deed)
	if v.Params != nil {
		o.value("params", v.Params)
	}
	o.textIfAny("what", v.What)
	o.textIfAny("why", v.Why)
	o.textIfAny("error", v.Error)
	o.numberIfAny("took", v.Took)
	o.close()
}

func (o *object) server(v *Server) {
	o.text("node", v.Node)
	o.number("clock", v.Clock)
	o.textIfAny("client", v.Client)
	o.text("cmd", v.Cmd)
	o.text("key", v.Key)
	o.textIfAny("reply", v.Reply)
	o.textIfAny("owner", v.Owner)
	o.number("pttl", v.PTTL)
	o.textIfAny("value", v.Value)
	o.trueIfSet("compares", v.Compares)
	o.close()
}

func (o *object) resource(v *Resource) {
	o.text("client", v.Client)
	o.number("process", int64(v.Process))
	o.number("acq", int64(v.Acq))
	o.text("f", v.F)
	o.fence(v.Fence)
	o.number("seen", v.Seen)
	o.number("version", v.Version)
	o.number("before", v.Before)
	o.key("applied")
	*o = strconv.AppendBool(*o, v.Applied)
	o.textIfAny("refused", v.Refused)
	o.close()
}

func (o *object) stall(v *Stall) {
	o.text("on", v.On)
	o.number("for_ns", int64(v.For))
	o.number("lost_ns", int64(v.Lost))
	o.number("longest_ns", int64(v.Longest))
	o.close()
}

func (o *object) entry(v *Entry) {
	o.text("change", v.Change)
	o.textIfAny("key", v.Key)
	o.textIfAny("client", v.Client)
	o.textIfAny("session", v.Session)
	o.close()
}

func (o *object) request(v *Request) {
	o.text("client", v.Client)
	o.text("node", v.Node)
	o.text("name", v.Name)
	o.close()
}

// object is a JSON line whose last object is still open.
type object []byte

func (o *object) key(name string) {
	if (*o)[len(*o)-1] != '{' {
		*o = append(*o, ',')
	}
	*o = append(*o, '"')
	*o = append(*o, name...)
	*o = append(*o, '"', ':')
}

func (o *object) open(name string) {
	o.key(name)
	*o = append(*o, '{')
}

func (o *object) close() { *o = append(*o, '}') }

func (o *object) number(name string, v int64) {
	o.key(name)
	*o = strconv.AppendInt(*o, v, 10)
}

func (o *object) numberIfAny(name string, v int64) {
	if v != 0 {
		o.number(name, v)
	}
}

func (o *object) numberIfSet(name string, v *int64) {
	if v != nil {
		o.number(name, *v)
	}
}

func (o *object) fence(v *uint64) {
	if v != nil {
		o.key("fence")
		*o = strconv.AppendUint(*o, *v, 10)
	}
}

func (o *object) text(name, v string) {
	o.key(name)
	*o = appendText(*o, v)
}

func (o *object) textIfAny(name, v string) {
	if v != "" {
		o.text(name, v)
	}
}

// value adds a rare member through encoding/json.
func (o *object) value(name string, v any) {
	line, err := encodeLine(v)
	if err != nil {
		panic(err) // a scenario has only finite numbers
	}
	o.key(name)
	*o = append(*o, line[:len(line)-1]...)
}

// appendText appends s as a JSON string. Strings that need escaping go through encoding/json.
func appendText(b []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c > '~' || c == '"' || c == '\\' {
			quoted, err := encodeLine(s)
			if err != nil {
				panic(err) // every string can be encoded
			}
			return append(b, quoted[:len(quoted)-1]...)
		}
	}
	b = append(b, '"')
	b = append(b, s...)
	return append(b, '"')
}
