ttl: 8s
nodes: 3
work: 2s
pause: 12s
crash: {nodes: 1, aof: none}
