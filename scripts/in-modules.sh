#!/bin/sh
# Runs a shell command in the main module and in the module of development tools.
# Usage, from the repository's root: in-modules.sh PACKAGES COMMAND
#
# The directories in ./tools mirror the main module, so ./reports/page also selects
# ./tools/reports/page. The command finds its module's share of the patterns in $packages, and this
# directory in $scripts. A failure in one module does not stop the other.
set -euf
patterns=${1:?name the packages, such as ./...}
command=${2:?name a command}
export scripts="$PWD/scripts"

# matches MODULE PATTERN succeeds if the pattern names Go files in the module's directory.
matches() {
	case $2 in
	*/...) [ -d "$1/${2%/...}" ] ;;
	*) [ -d "$1/$2" ] && [ -n "$(find "$1/$2" -maxdepth 1 -name '*.go')" ] ;;
	esac
}

main="" tools=""
for pattern in $patterns; do
	case $pattern in
	github.com/holdfast-io/holdfast/*) pattern=.${pattern#github.com/holdfast-io/holdfast} ;;
	esac
	case $pattern in
	./tools/*) tools="$tools .${pattern#./tools}" ;;
	*)
		if matches tools "$pattern"; then
			tools="$tools $pattern"
			matches . "$pattern" || continue
		fi
		main="$main $pattern" # the go command reports a pattern that matches nothing
		;;
	esac
done

# The shim of a version manager takes longer than Python itself, and the tests start thousands.
case $(command -v python3 || true) in
*/shims/*) PATH=$(python3 -c 'import os, sys; print(os.path.dirname(sys.executable))'):$PATH ;;
esac

status=0
[ -z "$main" ] || packages=${main# } sh -c "$command" || status=$?
[ -z "$tools" ] || (cd tools && packages=${tools# } sh -c "$command") || status=$?
exit "$status"
