package sim

import (
	"maps"
	"time"
)

// disk remembers what had reached the disk at the last fsync, which happens
// every second of the run, as appendfsync everysec does.
type disk struct {
	synced  map[keyID]keyState
	pending map[keyID]keyState // written since
	at      time.Time          // of the last fsync
}

const fsyncEvery = time.Second

// write records a key's new state. It becomes durable at the next fsync.
func (d *disk) write(now time.Time, key keyID, s keyState) {
	d.sync(now)
	d.pending[key] = s
}

// replace stores a complete data set, as a rewrite of the append-only file does. d may be nil.
func (d *disk) replace(all map[keyID]keyState) {
	if d == nil {
		return
	}
	clear(d.pending)
	clear(d.synced)
	maps.Copy(d.synced, all)
}

func (d *disk) sync(now time.Time) {
	if now.Sub(d.at) < fsyncEvery {
		return
	}
	d.flush()
	d.at = d.at.Add(now.Sub(d.at).Truncate(fsyncEvery))
}

// flush makes the pending writes durable.
func (d *disk) flush() {
	maps.Copy(d.synced, d.pending)
	clear(d.pending)
}
