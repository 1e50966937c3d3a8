name: incidents
about: A long pause, and much later two restarts without data, among harmless faults.
topology: single
clients: 3
workload: {hold: 0.4ttl}
length: 30ttl
nemesis:
  - {when: {at: 0.1ttl}, pause: {client: c1}, for: 1.5ttl}
  - {when: {at: 9ttl}, delay: {from: [c2], to: [n1], by: 0.01ttl}, for: 3ttl}
  - {when: {at: 10ttl}, kill: {node: [n1], restart: lose}, for: 0.05ttl}
  - {when: {at: 18ttl}, cut: {from: [c3], to: [n1]}, for: 3ttl}
  - {when: {at: 20ttl}, kill: {node: [n1], restart: lose}, for: 0.05ttl}
