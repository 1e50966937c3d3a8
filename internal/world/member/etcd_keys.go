package member

import (
	"encoding/binary"
	"errors"
	"io"
)

// Change is one event in etcd's history of revisions.
type Change struct {
	Revision   uint64
	Key, Value string
	// Lease is the ID of the lease that a put has attached the key to, or 0.
	Lease     uint64
	IsDeleted bool
}

// The numbers of fields. Source: etcdserverpb/rpc.proto and mvccpb/kv.proto.
const (
	fieldCreateRequest                              = 1          // WatchRequest
	fieldRangeStart, fieldRangeEnd, fieldFirst      = 1, 2, 3    // WatchCreateRequest
	fieldCanceled, fieldEvents                      = 4, 11      // WatchResponse
	fieldIsDelete, fieldKeyValue                    = 1, 2       // Event
	fieldKey, fieldRevision, fieldValue, fieldLease = 1, 3, 5, 6 // KeyValue
	fieldPutKey, fieldPutValue, fieldPutLease       = 1, 2, 3    // PutRequest
	fieldLeases, fieldLeaseID                       = 2, 1       // LeaseLeasesResponse and LeaseStatus
)

// WatchRequest returns the first bytes of a connection that watches all keys from a revision on.
func WatchRequest(revision uint64) []byte {
	create := appendBytes(nil, fieldRangeStart, []byte{0})
	create = appendBytes(create, fieldRangeEnd, []byte{0})
	create = appendInteger(create, fieldFirst, revision)
	return request("Watch/Watch", appendBytes(nil, fieldCreateRequest, create), 0)
}

// Watch decodes what a member sends after a [WatchRequest]. The zero value is ready for use.
type Watch struct{ stream stream }

// Decode takes the next bytes, and returns the changes that they complete. Those of one revision come together.
// After an error, the watch reports nothing more.
func (w *Watch) Decode(b []byte) (changes []Change, err error) {
	w.stream.add(b)
	for {
		message, ok := w.stream.next()
		if !ok {
			break
		}
		response, err := parseMessage(message)
		if err != nil {
			return nil, err
		}
		if response[fieldCanceled].number != 0 {
			return nil, errWatchEnded
		}
		for _, event := range response[fieldEvents].all {
			c, err := parseEvent(event)
			if err != nil {
				return nil, err
			}
			changes = append(changes, c)
		}
	}
	if w.stream.hasEnded {
		return nil, errWatchEnded
	}
	return changes, nil
}

var errWatchEnded = errors.New("etcd has ended the watch")

func parseEvent(message []byte) (Change, error) {
	event, err := parseMessage(message)
	if err != nil {
		return Change{}, err
	}
	kv, err := parseMessage(event[fieldKeyValue].bytes)
	return Change{
		Revision: kv[fieldRevision].number, Key: string(kv[fieldKey].bytes), Value: string(kv[fieldValue].bytes),
		Lease: kv[fieldLease].number, IsDeleted: event[fieldIsDelete].number != 0,
	}, err
}

// Signature returns bytes that the request for a put must have had. The ID of a lease that etcd has chosen is long
// enough by itself, and is also in the requests of the lock service, which makes up the key.
func (c Change) Signature() []byte {
	if isLong := c.Lease >= 1<<32; isLong {
		return binary.AppendUvarint(nil, c.Lease)
	}
	put := appendBytes(nil, fieldPutKey, []byte(c.Key))
	if c.Value != "" {
		put = appendBytes(put, fieldPutValue, []byte(c.Value))
	}
	if c.Lease != 0 {
		put = appendInteger(put, fieldPutLease, c.Lease)
	}
	return put
}

// HasLease reports whether the member at the other end of a new connection knows a lease. It does not ask the others.
func HasLease(conn io.ReadWriter, id uint64) (bool, error) {
	message, err := call(conn, "Lease/LeaseLeases")
	if err != nil {
		return false, err
	}
	response, err := parseMessage(message)
	for _, lease := range response[fieldLeases].all {
		if status, err := parseMessage(lease); err != nil || status[fieldLeaseID].number == id {
			return err == nil, err
		}
	}
	return false, err
}
