name: clients-end
about: One client has its calls canceled, and another shuts down.
topology: etcd
clients: 3
locks: [etcd]
length: 1.5ttl
nemesis:
  - {when: {op: acquire, type: invoke, client: c2, nth: 1, after: 0.001ttl}, cancel: {client: c2}}
  - {when: {op: acquire, type: ok, client: c1, nth: 2}, cancel-release: {client: c1}}
  - {when: {at: 0.8ttl}, shutdown: {client: c3}}
