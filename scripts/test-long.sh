#!/bin/sh
# Runs all tests, one package at a time, and records each test and each package that passes. The next
# call skips them as long as the source is the same, so hours of tests survive an interruption.
# A package that has failed runs again whole, because a test that passed may have caused the failure.
# So does an interrupted package that is marked //holdfast:resume-whole, because its TestMain checks for leaks
# at the end. A pass counts only for the same commit, uncommitted changes and HOLDFAST_ variables.
# _artifacts/long has the output of each package.
# Usage, in a module of a clone: test-long.sh TAGS PACKAGES
#                                test-long.sh --forget
set -euf
go=${GO:-go}
root=$(git rev-parse --show-toplevel)
results=$root/_artifacts/long
# Each line has a fingerprint, a package, and "passed", "failed", or "test NAME passed".
record=$results/record.txt
success="go test has exited with status 0"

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
		echo "$tags|${GOFLAGS:-}"
		env | grep '^HOLDFAST_' | sort
		git rev-parse HEAD
		git diff --no-ext-diff --binary HEAD
		git ls-files -z --others --exclude-standard | xargs -0 cksum /dev/null
	} | git hash-object --stdin
)

# "go list" only warns of a pattern that matches nothing.
for pattern in $patterns; do
	[ -n "$("$go" list -tags "$tags" "$pattern")" ] || exit 1
done
# shellcheck disable=SC2086 # a list of packages
packages=$("$go" list -tags "$tags" -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' $patterns)
if [ -z "$packages" ]; then
	echo "$patterns has no test"
	exit 0
fi

# note records a result of $package, unless the source has changed since the package began.
note() {
	if [ "$(fingerprint)" = "$source" ]; then
		echo "$source $package $1" >>"$record"
	else
		echo "the source has changed, so this result is not recorded"
	fi
}

package_has() { grep -Fqx "$source $package $1" "$record"; }

# follow reads the output of "go test -v". It prints the result of each test, and records it.
# It succeeds if the last line is $success.
follow() {
	last=""
	while IFS= read -r line; do
		kill -0 $$ 2>/dev/null || exit 1 # the script was killed, so the tests end at their next line
		last=$line
		case $line in
		"--- PASS: "*)
			echo "$line"
			name=${line#--- PASS: }
			note "test ${name%% *} passed"
			;;
		"--- FAIL: "*)
			echo "$line"
			note failed
			;;
		"--- "* | ok* | FAIL* | "panic: "* | *"    --- FAIL: "* | *"    --- SKIP: "*) echo "$line" ;;
		esac
	done
	[ "$last" = "$success" ]
}

# checks_at_exit reports whether the tests of $package ask to run together, because TestMain checks what they leave.
checks_at_exit() {
	dir=$("$go" list -tags "$tags" -f '{{.Dir}}' "$package")
	(set +f && grep -qx '//holdfast:resume-whole' "$dir"/*_test.go)
}

# run_package runs the tests of $package that have not passed yet, and leaves their output in $log.
run_package() {
	if package_has failed; then
		echo "$package has failed before with this source, so all of its tests run again"
		grep -Fv "$source $package " "$record" >"$record.new" || true
		mv "$record.new" "$record"
	fi
	names=$(grep -F "$source $package test " "$record" | grep ' passed$' | cut -d ' ' -f 4 | paste -s -d '|' -)
	! checks_at_exit || names=""
	[ -z "$names" ] || echo "$package resumes without the tests that have passed"
	rm -f "$log" # the tests of a killed script may still be writing to it
	{
		"$go" test -tags "$tags" -vet=off -count=1 -timeout=24h -v -skip "^($names)\$" "$package" 2>&1 &&
			echo "$success"
	} | tee "$log" | follow
}

# go test exits normally after Ctrl-C, and some shells would then go on to the next package.
trap 'exit 130' INT
mkdir -p "$results"
touch "$record"
failed=""
for package in $packages; do
	source=$(fingerprint)
	log=$results/$(echo "$package" | tr / _).log
	if package_has passed && ! package_has failed; then
		echo "skip	$package	(passed before; make long-afresh runs it again)"
	elif run_package; then
		note passed
	else
		echo "the output is in $log"
		failed="$failed $package"
		note failed
	fi
done

[ -z "$failed" ] || {
	echo "FAILED:$failed"
	exit 1
}
