package model

import "time"

// Assumed returns the default rates. Each has a source, which is repeated in every report
// that uses it.
func Assumed() Causes {
	return Causes{
		Restarts: Rate{Yearly: 0.4, Size: time.Second,
			Source: "1,000 crashes a year in 2,400 servers (Barroso 2010, in Hennessy and Patterson, Computer Architecture, figure 6.1); a crashed node is back in 1s without its keys"},
		Failovers: Rate{Yearly: 0.4, Size: 100 * time.Millisecond,
			Source: "as often as a server crashes; the replica is 100ms behind"},
		Clocks: Rate{Yearly: 1, Size: 4 * time.Second,
			Source: "once a year, by 4s, the offset observed after a VM migration (redhat.com/en/blog/avoiding-clock-drift-vms)"},
		Partitions: Rate{Yearly: 0.05, Size: 5 * time.Minute,
			Source: "5% of top-of-rack switches fail each year (Gill et al., SIGCOMM 2011); a failure isolates a client for 5m"},
	}
}
