#!/bin/sh
# Runs all tests, one package at a time, and records each test and each package that passes. The next
# call skips them as long as the source is the same, so hours of tests survive an interruption.
# Usage, in a module of a clone: test-long.sh TAGS PACKAGES
#                                test-long.sh --forget
set -euf
go=${GO:-go}
root=$(git rev-parse --show-toplevel)
results=$root/_artifacts/long
# Each line has a fingerprint, a package, and the name of a test unless the whole package has passed.
passed=$results/passed.txt

if [ "${1:-}" = --forget ]; then
	rm -rf "$results"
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

# record notes a pass of $package or of one of its tests, unless the source has changed since the package began.
record() {
	if [ "$(fingerprint)" = "$source" ]; then
		echo "$source $package${1:+ $1}" >>"$passed"
	else
		echo "the source has changed, so this pass is not recorded"
	fi
}

# follow reads the output of "go test -v". It prints the result of each test, and records the passes.
follow() {
	while IFS= read -r line; do
		case $line in
		"--- PASS: "*)
			echo "$line"
			name=${line#--- PASS: }
			record "${name%% *}"
			;;
		"--- "* | ok* | FAIL* | *"    --- FAIL: "*) echo "$line" ;;
		esac
	done
}

# run_package runs the tests of $package that have not passed yet, and leaves their output in $log.
run_package() {
	names=$(grep -F "$source $package " "$passed" | cut -d ' ' -f 3 | paste -s -d '|' -)
	"$go" test -tags "$tags" -vet=off -count=1 -timeout=24h -v -skip "^($names)\$" "$package" 2>&1 | tee "$log" | follow
	tail -n 1 "$log" | grep -q '^ok'
}

forget_package() {
	grep -Fv "$source $package " "$passed" >"$passed.new" || true
	mv "$passed.new" "$passed"
}

# go test exits normally after Ctrl-C, and some shells would then go on to the next package.
trap 'exit 130' INT
mkdir -p "$results"
touch "$passed"
failed=""
for package in $packages; do
	source=$(fingerprint)
	log=$results/$(echo "$package" | tr / _).log
	if grep -Fqx "$source $package" "$passed"; then
		echo "skip	$package	(passed before; make long-afresh runs it again)"
	elif run_package; then
		record
	else
		echo "the output is in $log"
		failed="$failed $package"
		# If no test is to blame, any of them may have caused the failure, for example by leaving a server behind.
		grep -q '^--- FAIL: ' "$log" || forget_package
	fi
done

[ -z "$failed" ] || {
	echo "FAILED:$failed"
	exit 1
}
