#!/bin/sh
# Runs the untagged tests. With the tag small they share the build of the README's first command.
# Usage: test-quick.sh PACKAGES
set -euf
patterns=${1:?name the packages, such as ./...}
go=${GO:-go}

# "go list" only warns of a pattern that matches nothing.
# shellcheck disable=SC2086 # a list of packages
[ -n "$("$go" list -tags small $patterns)" ] || exit 1

# "go test" also compiles a package without tests, and some of those import large modules.
# shellcheck disable=SC2086 # a list of packages
packages=$("$go" list -tags small -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' $patterns)
if [ -z "$packages" ]; then
	echo "$patterns has no quick test: try make integration"
	exit 0
fi

# shellcheck disable=SC2086 # a list of packages
exec "$(dirname "$0")/go-test.sh" -tags small -vet=off $packages
