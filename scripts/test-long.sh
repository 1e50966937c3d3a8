#!/bin/sh
# Runs all tests, one package at a time, and records each package that passes. The next call skips
# those packages as long as the source is the same, so hours of tests survive an interruption.
# Usage, in a module of a clone: test-long.sh TAGS PACKAGES
#                                test-long.sh --forget
set -euf
go=${GO:-go}
root=$(git rev-parse --show-toplevel)
passed=$root/_artifacts/long-passed.txt

if [ "${1:-}" = --forget ]; then
	rm -f "$passed"
	exit 0
fi
tags=${1:?name the build tags}
patterns=${2:?name the packages, such as ./...}

# fingerprint identifies the commit, the uncommitted changes, and the settings that can leave tests out.
fingerprint() (
	cd "$root"
	{
		echo "$tags|${GOFLAGS:-}|${HOLDFAST_WITHOUT_DOCKER:-}"
		git rev-parse HEAD
		git diff --no-ext-diff --binary HEAD
		git ls-files -z --others --exclude-standard | xargs -0 cksum /dev/null
	} | git hash-object --stdin
)

# shellcheck disable=SC2086 # a list of packages
packages=$("$go" list -tags "$tags" -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' $patterns)
if [ -z "$packages" ]; then
	# "go list" only warns of a pattern that matches nothing.
	# shellcheck disable=SC2086 # a list of packages
	[ -n "$("$go" list -tags "$tags" $patterns)" ] || exit 1
	echo "$patterns has no test"
	exit 0
fi

# go test exits normally after Ctrl-C, and some shells would then go on to the next package.
trap 'exit 130' INT
mkdir -p "${passed%/*}"
touch "$passed"
failed=""
for package in $packages; do
	source=$(fingerprint)
	if grep -Fqx "$source $package" "$passed"; then
		echo "skip	$package	(passed before; make long-afresh runs it again)"
	elif ! "$go" test -tags "$tags" -vet=off -count=1 -timeout=4h "$package"; then
		failed="$failed $package"
	elif [ "$(fingerprint)" = "$source" ]; then
		echo "$source $package" >>"$passed"
	else
		echo "the source has changed during the tests of $package, so their pass is not recorded"
	fi
done

[ -z "$failed" ] || {
	echo "FAILED:$failed"
	exit 1
}
