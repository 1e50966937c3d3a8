name: dial-in-pause
about: A command and the dial that it waits for time out together, while their client is paused.
topology: independent
clients: 4
locks: [redlock]
workload:
  patience: 0s
  hold: 1.26ttl
  think: 0.2ttl
  retry: 0.08ttl
  stagger: 0.23ttl
  acquire-timeout: 0.38ttl
  call-timeout: 1.24ttl
  write-timeout: 2.69ttl
  resource: guarded
length: 4ttl
nemesis:
  - when: {command: any, client: c3, nth: 1, after: 0.01ttl}
    pause: {client: c3}
    for: 1.29ttl
  - when: {command: any, client: c1, nth: 2}
    delay: {from: [clients], to: [n2], direction: replies, by: 1.82ttl}
    for: 2.3ttl
