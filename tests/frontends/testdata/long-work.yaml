name: long-work
about: The work outlasts a lease that is not renewed.
clients: 3
length: 5ttl
workload:
  hold: 1.5ttl
