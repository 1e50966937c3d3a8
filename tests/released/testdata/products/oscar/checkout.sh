#!/bin/sh
# A guest puts the book into a basket, and places the order. One curl keeps the cookies between the steps.
csrf=0123456789abcdef0123456789abcdef
shop=localhost:$PORT
set -- -s -o /dev/null -b /dev/null -b "csrftoken=$csrf" -H "X-CSRFToken: $csrf"
exec curl "$@" -d quantity=1 "$shop/basket/add/1/" \
	--next "$@" -d options=anonymous -d "username=guest$HOLDFAST_WORKER@example.com" "$shop/checkout/" \
	--next "$@" "$shop/checkout/shipping-method/" \
	--next "$@" -d action=place_order -w '%{http_code} %{redirect_url}\n' "$shop/checkout/preview/"
