name: waiter-with-errors
about: A waiter's requests are lost until its client library gives up, and then its links are well again.
source: https://github.com/go-zookeeper/zk/pull/237
topology: single
clients: 3
workload: {hold: 0.5ttl}
length: 5ttl
nemesis:
  - when: {op: acquire, type: invoke, client: c2, nth: 1, after: 0.1ttl}
    strike: {client: c2, node: n1, command: EVALSHA, nth: 1, deed: lose-request}
  - when: {op: acquire, type: invoke, client: c2, nth: 1, after: 0.1ttl}
    strike: {client: c2, node: n1, command: EVALSHA, nth: 2, deed: lose-request}
  - when: {op: acquire, type: invoke, client: c2, nth: 1, after: 0.1ttl}
    strike: {client: c2, node: n1, command: EVALSHA, nth: 3, deed: lose-request}
  - when: {op: acquire, type: invoke, client: c2, nth: 1, after: 0.1ttl}
    strike: {client: c2, node: n1, command: EVALSHA, nth: 4, deed: lose-request}
coverage: {contention: true}
