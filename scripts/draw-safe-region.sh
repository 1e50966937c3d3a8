#!/bin/sh
# Draws docs/pictures/safe-region.png: the work and the pauses that Redlock on five nodes survives.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
go build -C "$root" -o "$dir/holdfast" ./cmd/holdfast

cat > "$dir/bounds.yaml" <<'YAML'
ttl: 10s
nodes: 5
work: 5s
pause: 4s
clock-step: {by: 2s, nodes: 1}
YAML

# These bounds are unsafe, for which the exit code is 10.
status=0
"$dir/holdfast" explore redlock --within "$dir/bounds.yaml" --alternatives "" --out "" --png "$dir/region.png" ||
	status=$?
[ "$status" -eq 10 ]
cp "$dir/region.png" "$root/docs/pictures/safe-region.png"
