name: unmet-coverage
about: It requires more acquisitions than a run can have.
clients: 2
length: 3ttl
coverage:
  acquires-before: 1000
