#!/bin/sh
# Runs the untagged tests. With the tag small they share the build of the README's first command.
# An empty $QUICK_TAGS selects the full build instead.
# Usage: test-quick.sh PACKAGES
set -euf
patterns=${1:?name the packages, such as ./...}
go=${GO:-go}
tags=${QUICK_TAGS-small}

# "go list" only warns of a pattern that matches nothing.
# shellcheck disable=SC2086 # a list of packages
[ -n "$("$go" list -tags "$tags" $patterns)" ] || exit 1

# "go test" also compiles a package without tests, and some of those import large modules.
# shellcheck disable=SC2086 # a list of packages
packages=$("$go" list -tags "$tags" -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' $patterns)
if [ -z "$packages" ]; then
	echo "$patterns has no quick test: try make integration"
	exit 0
fi

# shellcheck disable=SC2086 # a list of packages
exec "$(dirname "$0")/go-test.sh" -tags "$tags" -vet=off $packages
