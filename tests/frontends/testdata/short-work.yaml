name: short-work
about: Two clients without faults, whose work ends within the lease.
clients: 2
length: 3ttl
