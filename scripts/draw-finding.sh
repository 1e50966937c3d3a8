#!/bin/sh
# Draws docs/pictures/finding.png: the page of the bug in the README's service.
# Needs Chromium, and the libraries that scripts/install-test-tools.sh installs.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
go build -C "$root" -tags small -o "$dir/holdfast" ./cmd/holdfast
cd "$dir"

fence='```'
sed -n "/^${fence}python\$/,/^$fence\$/p" "$root/README.md" | grep -v "^$fence" > app.py
command=$(sed -n 's/^\$ \(holdfast test .*\)/\1/p' "$root/README.md")
libraries=$root/internal/app/testdata/services/lib
PATH=$dir:$libraries/bin:$PATH PYTHONPATH=$libraries sh -c "$command" > report.txt || :
page=$(sed -n 's/^ *Report: //p' report.txt)
if [ -z "$page" ]; then
	echo "the README's command has found no bug:" >&2
	cat report.txt >&2
	exit 1
fi

chromium --headless --no-sandbox --hide-scrollbars --user-data-dir="$dir/profile" --window-size=1200,810 \
	--screenshot="$root/docs/pictures/finding.png" "file://$dir/$page" 2> /dev/null
