package model

import "time"

// Assumed are rates for who knows none of their own. Each says where it comes from, and
// every answer that uses one repeats it.
func Assumed() Causes {
	return Causes{
		Restarts: Rate{Yearly: 0.4, Size: time.Second,
			Source: "1,000 crashes a year in 2,400 servers (Barroso 2010, in Hennessy and Patterson, Computer Architecture, figure 6.1); a node that crashes is back in 1s and has forgotten its keys"},
		Failovers: Rate{Yearly: 0.4, Size: 100 * time.Millisecond,
			Source: "as often as a server crashes; the replica is 100ms behind"},
		Clocks: Rate{Yearly: 1, Size: 4 * time.Second,
			Source: "once a year, by the 4s by which machines were off after they had been migrated (redhat.com/en/blog/avoiding-clock-drift-vms)"},
		Partitions: Rate{Yearly: 0.05, Size: 5 * time.Minute,
			Source: "5 % of the switches in racks fail in a year (Gill and others, SIGCOMM 2011), and cut a client off for 5m"},
	}
}
