test:
  procfile: Procfile
  postgres: true
  request: curl -s -X POST localhost:$PORT/cards/XMAS/redeem
  serial: true
