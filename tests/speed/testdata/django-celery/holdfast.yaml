test:
  procfile: Procfile
  environment: {DJANGO_SETTINGS_MODULE: shop.settings}
  migrate: python3 -m django migrate --run-syncdb -v0 && psql -qc 'INSERT INTO shop_order VALUES (7, false, false)'
  outbound: true
  request: curl -s -X POST localhost:$PORT/orders/7/pay
  once: Receipt \d+
