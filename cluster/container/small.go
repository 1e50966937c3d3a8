//go:build small

// Package container has no containers in a small program: see package small.
package container

import (
	"context"

	"github.com/holdfast-io/holdfast/cluster/process"
	"github.com/holdfast-io/holdfast/internal/system/small"
)

// The images, as a whole program has them.
const (
	DefaultImage = "holdfast/redis:local"
	PublicImage  = "redis:7.4"
)

// Config, Image, Place and Thing stand for those of a whole program.
type (
	Config struct{ Image, Dir string }
	Image  struct{ Ref, ID, Preload string }
	Place  struct{ process.Place }
	Thing  struct{}
)

// NoFaketime is never asked for.
func (Image) NoFaketime() string { return "" }

// Image is never asked for.
func (*Place) Image() Image { return Image{} }

// Available says that there are no containers.
func Available(context.Context, string) error { return small.Err }

// Choose says that there are no containers.
func Choose(context.Context, string, func(string)) (string, error) { return "", small.Err }

// Inspect says that there are no containers.
func Inspect(context.Context, string) (Image, error) { return Image{}, small.Err }

// Open says that there are no containers.
func Open(context.Context, Config) (*Place, error) { return nil, small.Err }

// Sweep finds nothing.
func Sweep(context.Context) ([]Thing, error) { return nil, nil }
