ttl: 10s
every: 1m
hold: 2s
clients: 5
pauses: stalls.csv
restarts: {yearly: 4, lasts: 1s}
