//go:build !small

package container

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/moby/moby/client"

	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/internal/system/child"
)

// The labels of everything that a run creates. A PID alone is not enough: it is reused over time, and
// means a different process on another machine or container that shares the engine.
const (
	labelRun    = "holdfast"         // unique ID of the run
	labelPid    = "holdfast.pid"     // of the process that created it
	labelBirth  = "holdfast.birth"   // when that process was started, in ticks since boot
	labelWhere  = "holdfast.machine" // the boot ID and PID namespace in which the PID is valid
	labelServer = "holdfast.server"  // the server's name; not on networks
)

// processIdentity identifies a process even after its PID is reused.
type processIdentity struct {
	pid   int
	birth string
	where string
}

// self returns the identity of this process.
func self() processIdentity {
	boot, _ := os.ReadFile("/proc/sys/kernel/random/boot_id") // an empty ID is safe: it matches no real one
	ns, _ := os.Readlink("/proc/self/ns/pid")
	return processIdentity{pid: os.Getpid(), birth: startTimeOf(os.Getpid()), where: strings.TrimSpace(string(boot)) + " " + ns}
}

// startTimeOf returns a process's start time, or "" if it does not exist or is a zombie. A zombie can
// remain forever if PID 1 is not a real init.
func startTimeOf(pid int) string {
	stat, err := child.TaskOf(pid).Stat()
	if err != nil || stat.Exited() {
		return ""
	}
	return stat.StartTime
}

func labelsOf(p processIdentity) map[string]string {
	return map[string]string{
		labelRun: strconv.Itoa(p.pid) + "-" + p.birth, labelPid: strconv.Itoa(p.pid),
		labelBirth: p.birth, labelWhere: p.where,
	}
}

// orphaned reports whether the process that created an object is certainly gone. That cannot be
// determined for objects from another boot or PID namespace.
func orphaned(labels map[string]string, here processIdentity) bool {
	pid, err := strconv.Atoi(labels[labelPid])
	if err != nil || labels[labelWhere] != here.where {
		return false
	}
	return startTimeOf(pid) != labels[labelBirth]
}

// Thing is a container or a network that a run has created.
type Thing struct {
	Kind string // "container" or "network"
	ID   string
	// Maker is the PID of the process that created it, or 0 if that is unknown.
	Maker int
	// State is a container's state as the engine reports it, such as running or paused.
	State string
	// Labels are those of the run, and others.
	Labels map[string]string
}

func (t Thing) String() string {
	return fmt.Sprintf("%s %.12s of process %s (%s)", t.Kind, t.ID, t.Labels[labelPid], t.Labels[labelServer])
}

// Things lists the containers, and then the networks, that runs on this engine have created and not
// removed, running or not.
func Things(ctx context.Context) ([]Thing, error) {
	api, err := connect(ctx)
	if err != nil {
		return nil, err
	}
	found, err := things(ctx, api)
	return found, errors.Join(err, api.Close())
}

func things(ctx context.Context, api *engine) ([]Thing, error) {
	ours := make(client.Filters).Add("label", labelRun)
	containers, err := api.ContainerList(ctx, client.ContainerListOptions{All: true, Filters: ours})
	if err != nil {
		return nil, fmt.Errorf("list the containers of earlier runs: %w", err)
	}
	networks, err := api.NetworkList(ctx, client.NetworkListOptions{Filters: ours})
	if err != nil {
		return nil, fmt.Errorf("list the networks of earlier runs: %w", err)
	}
	var out []Thing
	for _, c := range containers.Items {
		out = append(out, thing("container", c.ID, string(c.State), c.Labels))
	}
	for _, n := range networks.Items {
		out = append(out, thing("network", n.ID, "", n.Labels))
	}
	return out, nil
}

func thing(kind, id, state string, labels map[string]string) Thing {
	pid, _ := strconv.Atoi(labels[labelPid]) // 0 if the label is missing
	return Thing{Kind: kind, ID: id, Maker: pid, State: state, Labels: labels}
}

// Prune removes and returns the containers and networks of dead processes. [Open] does the same.
func Prune(ctx context.Context) ([]Thing, error) {
	api, err := connect(ctx)
	if err != nil {
		return nil, err
	}
	removed, err := prune(ctx, api, self())
	return removed, errors.Join(err, api.Close())
}

func prune(ctx context.Context, api *engine, here processIdentity) ([]Thing, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*bound)
	defer cancel()
	all, err := things(ctx, api)
	if err != nil {
		return nil, err
	}
	var removed []Thing
	var errs []error
	var patience time.Duration
	for _, t := range all { // containers first: a network cannot be removed before them
		if !orphaned(t.Labels, here) {
			continue
		}
		isRemoved := true
		if t.Kind == "network" {
			isRemoved, err = removeNetwork(ctx, api, t.ID, patience)
		} else {
			err = removeContainer(ctx, api, t.ID)
			patience = detachTime // its network may still count it
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("remove %s: %w", t, err))
		} else if isRemoved {
			removed = append(removed, t)
		}
	}
	return removed, errors.Join(errs...)
}

func removeContainer(ctx context.Context, api *engine, id string) error {
	_, err := api.ContainerRemove(ctx, id, client.ContainerRemoveOptions{Force: true, RemoveVolumes: true})
	// A concurrent call may have removed it, or be removing it.
	if err != nil && !isGone(err) && !strings.Contains(err.Error(), "already in progress") {
		return err
	}
	return nil
}

// detachTime is how long the engine may need to detach a removed container from its network.
const detachTime = 10 * time.Second

// removeNetwork removes a network, retrying while the engine is still detaching the last container.
//
// Docker can lose count of a network's endpoints, and then keeps the network until the engine restarts. That affects
// no run. So once patience has run out, an empty network is left for a later call, without an error.
func removeNetwork(ctx context.Context, api *engine, id string, patience time.Duration) (isRemoved bool, _ error) {
	began := time.Now()
	for {
		_, err := api.NetworkRemove(ctx, id, client.NetworkRemoveOptions{})
		if err == nil || isGone(err) {
			return true, nil
		}
		hasEndpoints := strings.Contains(err.Error(), "active endpoints")
		if hasEndpoints && time.Since(began) >= patience && isEmptyNetwork(ctx, api, id) {
			return false, nil
		}
		if !hasEndpoints || wait.For(ctx, 50*time.Millisecond) != nil {
			return false, fmt.Errorf("remove the network of the containers: %w", err)
		}
	}
}

// isEmptyNetwork reports whether the engine confirms that no container is attached to a network.
func isEmptyNetwork(ctx context.Context, api *engine, id string) bool {
	found, err := api.NetworkInspect(ctx, id, client.NetworkInspectOptions{})
	return err == nil && len(found.Network.Containers) == 0
}
