package redisclient

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"

	"github.com/redis/go-redis/v9"
)

// serverError is an error reply.
type serverError string

func (r serverError) Error() string { return string(r) }
func (serverError) RedisError()     {}

func TestFinalErrors(t *testing.T) {
	s := &noResend{cluster: redis.NewClusterClient(&redis.ClusterOptions{})}
	defer s.cluster.Close()
	for name, err := range map[string]error{"a cut connection": io.EOF, "a refused dial": &net.OpError{Op: "dial", Err: errors.New("refused")}} {
		if got := s.final(t.Context(), err); errors.Is(got, err) || got == nil {
			t.Errorf("%s comes back as %v, which go-redis knows and sends again", name, got)
		}
	}
	for _, err := range []error{nil, redis.Nil, serverError("MOVED 105 127.0.0.1:7001"), context.Canceled} {
		if got := s.final(t.Context(), err); !errors.Is(got, err) {
			t.Errorf("%v comes back as %v", err, got)
		}
	}
}
