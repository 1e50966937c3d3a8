# Clients ask for the next free address of a network, and a webhook announces each.
name: netbox
test:
  programs:
    web: {command: gunicorn netbox.wsgi}
    worker: {command: netbox rqworker}
  environment: {NETBOX_ROOT: ., NETBOX_CONFIGURATION: configuration, PYTHONPATH: .}
  migrate: netbox migrate && netbox shell -c 'import seed'
  outbound: true
  request: >-
    curl -s -o /dev/null -w '%{http_code}\n' -H 'Authorization: Token 0123456789012345678901234567890123456789'
    --json '{}' localhost:$PORT/api/ipam/prefixes/1/available-ips/
  once: POST dns.example.com/records .*
  check: test "$(psql -Atc 'SELECT count(*) - count(DISTINCT address) FROM ipam_ipaddress')" = 0
