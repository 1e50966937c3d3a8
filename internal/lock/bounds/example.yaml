# The bounds of a deployment. A fault that is not listed does not happen.
ttl: 10s
nodes: 5                        # of a quorum lock
work: 5s                        # up to; from the read to the write
clock-rate: 0.1%                # how much faster the nodes' clocks run; always present
pause: 4s                       # of the holder
clock-step: {by: 2s, nodes: 1}
late-message: 20ms              # one message, to a node or to the resource
crash: {nodes: 1, aof: everysec, down-at-least: 12s}   # of the machine, not only the process
# cut-off: 3s                   # the holder reaches no node
# failover: {lag: 100ms, down-at-least: 5s}
# client-timeout: 200ms         # of go-redis, for a Go lock; the default is 5s
# at-once: 2                    # faults in one hold; by default, all of them can strike it
# resource: guarded             # the resource checks the lock's fencing tokens; by default, it accepts every write
harm: [two-holders, lost-update]
