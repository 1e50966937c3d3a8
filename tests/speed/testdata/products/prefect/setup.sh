#!/bin/sh
# Each run gives its flow run the same ID, so the server must forget the earlier ones.
id=$(curl -s "$PREFECT_API_URL/flows/name/billing" | jq -r .id)
[ "$id" = null ] || curl -sf -X DELETE "$PREFECT_API_URL/flows/$id"
