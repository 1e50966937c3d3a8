test:
  procfile: Procfile
  outbound: true
  request: curl -s -X POST localhost:$PORT/exports/7
  once: 'Subject: Export \d+'
