package cluster

import "strconv"

// SimHost is the host of every address that a simulated run hands to a lock. It is the
// broadcast address of the loopback network: no packet for it leaves the machine, and TCP
// refuses to connect to it at any port, so a library that dials it directly reaches no server.
// An ordinary loopback address would reach one that listens on all interfaces. It is a literal,
// so nothing looks it up in DNS.
const SimHost = "127.255.255.255"

// SimAddress returns the address of a simulated endpoint. The port identifies the endpoint.
func SimAddress(port int) string { return SimHost + ":" + strconv.Itoa(port) }
