package sim

import "fmt"

// These types stand for the replies that no built-in type does.
type (
	okReply   struct{}
	nullArray struct{}
	mapReply  []any // keys and values
)

// orError makes a handler of a function that returns its reply as a value, or else an error message.
func orError(f func(n *node, args []string) (reply any, problem string)) dataHandler {
	return func(n *node, peer *replyWriter, args []string) {
		reply, problem := f(n, args)
		if problem != "" {
			fail(peer, problem)
			return
		}
		writeReply(peer, reply)
	}
}

// writeReply writes a value, which may be nested.
func writeReply(peer *replyWriter, reply any) {
	switch v := reply.(type) {
	case nil:
		peer.WriteNull()
	case nullArray:
		writeNullArray(peer)
	case okReply:
		peer.WriteOK()
	case int:
		peer.WriteInt(v)
	case int64:
		peer.WriteInt(int(v))
	case string:
		peer.WriteBulk(v)
	case streamID:
		peer.WriteBulk(v.String())
	case streamEntry:
		peer.WriteLen(2)
		peer.WriteBulk(v.id.String())
		if v.pairs == nil {
			writeNullArray(peer)
		} else {
			writeList(peer, v.pairs)
		}
	case []streamEntry:
		peer.WriteLen(len(v))
		writeEach(peer, v)
	case []any:
		peer.WriteLen(len(v))
		writeEach(peer, v)
	case mapReply:
		peer.WriteMapLen(len(v) / 2)
		writeEach(peer, v)
	default:
		panic(fmt.Sprintf("sim: a reply of type %T", v))
	}
}

func writeEach[T any](peer *replyWriter, replies []T) {
	for _, reply := range replies {
		writeReply(peer, reply)
	}
}
