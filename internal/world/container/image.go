//go:build !small

package container

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"sync"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
)

// DefaultImage is what "make image" builds.
const DefaultImage = "holdfast/redis:local"

// PublicImage is pulled and used if no image is specified and the default one has not been built.
const PublicImage = "redis:8.12"

const makeImage = "run make image, or choose another image with --image"

// Available returns nil if an engine responds and the image is available locally or can be pulled.
// Otherwise the error names the command that fixes it. An empty image means [DefaultImage].
func Available(ctx context.Context, image string) error {
	if image == "" {
		image = DefaultImage
	}
	api, err := connect(ctx)
	if err != nil {
		return err
	}
	return errors.Join(ensureImage(ctx, api, image), api.Close())
}

// Choose returns the image for a run: the given one, or else the default one if it is available locally,
// or else the public one. It pulls a missing image, calling notify first. An empty string stands for the
// default image, in the result too.
func Choose(ctx context.Context, image string, notify func(string)) (string, error) {
	api, err := connect(ctx)
	if err != nil {
		return "", err
	}
	image, err = choose(ctx, api, image, notify)
	return image, errors.Join(err, api.Close())
}

func choose(ctx context.Context, api *engine, image string, notify func(string)) (string, error) {
	if image == "" || image == DefaultImage {
		_, err := api.ImageInspect(ctx, DefaultImage)
		switch {
		case err == nil:
			return "", nil
		case image == DefaultImage || !errdefs.IsNotFound(err):
			return "", ensureImage(ctx, api, DefaultImage)
		}
		notify("image " + DefaultImage + " is not available locally (make image builds it)")
		image = PublicImage
	}
	if _, err := api.ImageInspect(ctx, image); errdefs.IsNotFound(err) {
		notify("pulling image " + image)
	}
	found, err := inspect(ctx, api, image)
	if err != nil {
		return "", err
	}
	return found.Ref, nil
}

// ensureImage pulls an image unless it is available locally. [DefaultImage] is in no registry.
func ensureImage(ctx context.Context, api *engine, image string) error {
	_, err := api.ImageInspect(ctx, image)
	switch {
	case err == nil:
		return nil
	case !errdefs.IsNotFound(err):
		return fmt.Errorf("image %s: %w", image, err)
	case image == DefaultImage:
		return fmt.Errorf("image %s is not available locally: %s", image, makeImage)
	}
	pull, err := api.ImagePull(ctx, image, client.ImagePullOptions{})
	if err != nil {
		return fmt.Errorf("image %s is not available locally and cannot be pulled: %s (%w)", image, makeImage, err)
	}
	_, err = io.Copy(io.Discard, pull) // the pull runs only while its progress is read
	if err := errors.Join(err, pull.Close()); err != nil {
		return fmt.Errorf("pull image %s: %w", image, err)
	}
	if _, err := api.ImageInspect(ctx, image); err != nil {
		return fmt.Errorf("image %s is not available locally and cannot be pulled: %s (%w)", image, makeImage, err)
	}
	return nil
}

// Image describes a container image.
type Image struct {
	// Ref is the requested reference, and ID the content hash: sha256:...
	Ref, ID string
	// Server is the full path of redis-server in it, or of valkey-server.
	Server string
	// Preload is the LD_PRELOAD value that makes a server's clock settable: libfaketime followed by the
	// C library, without which servers with jemalloc hang at startup. It is empty unless the image has
	// libfaketime and glibc.
	Preload string
}

// NoFaketime returns the reason why the clocks of the image's servers cannot be moved.
func (i Image) NoFaketime() string { return "the image " + i.Ref + " has no libfaketime" }

// Inspect describes an image, pulling it if necessary. An empty image means [DefaultImage].
func Inspect(ctx context.Context, image string) (Image, error) {
	if image == "" {
		image = DefaultImage
	}
	api, err := connect(ctx)
	if err != nil {
		return Image{}, err
	}
	found, err := inspect(ctx, api, image)
	return found, errors.Join(err, api.Close())
}

// inspected caches images by their ID, a content hash. Inspecting one needs a container, and a campaign
// has thousands of runs.
var inspected sync.Map

func inspect(ctx context.Context, api *engine, ref string) (Image, error) {
	if err := ensureImage(ctx, api, ref); err != nil {
		return Image{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, bound)
	defer cancel()
	is, err := api.ImageInspect(ctx, ref)
	if err != nil {
		return Image{}, fmt.Errorf("image %s: %w", ref, err)
	}
	found := Image{Ref: ref, ID: is.ID}
	if known, ok := inspected.Load(is.ID); ok {
		found.Server, found.Preload = known.(Image).Server, known.(Image).Preload
		return found, nil
	}
	dirs := []string{"/usr/local/bin", "/usr/bin", "/bin"}
	if is.Config != nil {
		for _, e := range is.Config.Env {
			if list, ok := strings.CutPrefix(e, "PATH="); ok {
				dirs = strings.Split(list, ":")
			}
		}
	}
	if err := found.findFiles(ctx, api, dirs); err != nil {
		return Image{}, fmt.Errorf("inspect image %s: %w", ref, err)
	}
	inspected.Store(is.ID, found)
	return found, nil
}

// servers are the names of the Redis server programs, in order of preference.
var servers = []string{"redis-server", "valkey-server"}

// findFiles locates the server and libfaketime in the image, using a container that is never started.
func (i *Image) findFiles(ctx context.Context, api *engine, dirs []string) (err error) {
	making, cancel := context.WithTimeout(context.WithoutCancel(ctx), bound) // see Place.start
	defer cancel()
	made, err := api.ContainerCreate(making, client.ContainerCreateOptions{
		Config:     &container.Config{Image: i.ID, Entrypoint: []string{"none"}, Labels: labelsOf(self())},
		HostConfig: &container.HostConfig{NetworkMode: "none"},
	})
	if err != nil {
		return err
	}
	defer func() {
		_, errRemove := api.ContainerRemove(context.WithoutCancel(ctx), made.ID, client.ContainerRemoveOptions{Force: true, RemoveVolumes: true})
		err = errors.Join(err, errRemove)
	}()
	var programs []string
	for _, name := range servers {
		for _, dir := range dirs {
			programs = append(programs, path.Join(dir, name))
		}
	}
	if i.Server, err = firstExisting(ctx, api, made.ID, programs); err != nil {
		return err
	}
	if i.Server == "" {
		return fmt.Errorf("there is no redis-server and no valkey-server in %s", strings.Join(dirs, ", "))
	}
	faketime, err1 := firstExisting(ctx, api, made.ID, faketimes)
	libc, err2 := firstExisting(ctx, api, made.ID, libcs)
	if faketime != "" && libc != "" {
		i.Preload = faketime + ":" + libc
	}
	return errors.Join(err1, err2)
}

// faketimes are the paths at which distributions and images install libfaketime.
var faketimes = []string{
	"/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1", "/usr/lib/aarch64-linux-gnu/faketime/libfaketime.so.1",
	"/usr/lib/faketime/libfaketime.so.1", "/usr/lib64/faketime/libfaketime.so.1",
	"/usr/local/lib/faketime/libfaketime.so.1",
}

// libcs are the C libraries that a preload must name after libfaketime.
var libcs = []string{
	"/lib/x86_64-linux-gnu/libc.so.6", "/lib/aarch64-linux-gnu/libc.so.6", "/lib64/libc.so.6", "/lib/libc.so.6",
}

// firstExisting returns the first of files that exists in a container, or "".
func firstExisting(ctx context.Context, api *engine, id string, files []string) (string, error) {
	for _, file := range files {
		_, err := api.ContainerStatPath(ctx, id, client.ContainerStatPathOptions{Path: file})
		switch {
		case err == nil:
			return file, nil
		case !isGone(err):
			return "", fmt.Errorf("look for %s: %w", file, err)
		}
	}
	return "", nil
}
