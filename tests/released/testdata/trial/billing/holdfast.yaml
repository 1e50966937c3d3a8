test:
  procfile: Procfile
  stubs: stubs.yaml
  request: curl -s -X POST localhost:$PORT/invoices/7/pay
  serial: true
