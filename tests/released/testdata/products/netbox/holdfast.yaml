# Clients ask for the next free address of a network, and a webhook announces each.
name: netbox
test:
  programs:
    web: {command: gunicorn netbox.wsgi}
    worker: {command: netbox rqworker}
  environment: {NETBOX_ROOT: ., NETBOX_CONFIGURATION: configuration, PYTHONPATH: .}
  migrate: netbox migrate && netbox shell -c 'import seed'
  outbound: true
  # A token in the command would count as a secret, and holdfast would not keep the database that contains it.
  request: >-
    curl -s -o /dev/null -w '%{http_code}\n' -H @authorization.txt
    --json '{}' localhost:$PORT/api/ipam/prefixes/1/available-ips/
  once: POST dns.example.com/records .*
  check: test "$(psql -Atc 'SELECT count(*) - count(DISTINCT address) FROM ipam_ipaddress')" = 0
