#!/bin/sh
# Builds the wheel, the npm package or the Maven artifact for this Linux machine only:
#
#   scripts/packages.sh OUTPUT [python|node|java]...
#
# Without a name, it builds each package whose tool is installed.
set -eu
stop() {
	echo "packages: $1" >&2
	exit 1
}

# has_tool LANGUAGE also sets tool to its name.
has_tool() {
	case $1 in
	python) tool=pip && python3 -m pip --version >/dev/null 2>&1 ;;
	node) tool=npm && command -v npm >/dev/null ;;
	java) tool=Maven && command -v mvn >/dev/null ;;
	*) stop "$1 is not python, node or java" ;;
	esac
}

[ $# -gt 0 ] || stop "usage: $0 OUTPUT [python|node|java]..."
mkdir -p "$1"
output=$(cd "$1" && pwd)
shift
cd "$(dirname "$0")/.."
command -v go >/dev/null || stop "building needs Go; see docs/install.md"
[ "$(go env GOOS)" = linux ] || stop "the preload library must be built on Linux; make release there builds the packages for this system too"
for language; do
	has_tool "$language" || stop "the $language package needs $tool: install it"
done
if [ $# -eq 0 ]; then
	for language in python node java; do
		if has_tool $language; then
			set -- "$@" $language
		else
			echo "packages: skipping $language, which needs $tool" >&2
		fi
	done
	[ $# -gt 0 ] || stop "nothing to build: install pip, npm or Maven"
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM HUP

arch=$(go env GOARCH)
program=$work/programs/linux_$arch/holdfast
overlay=
if command -v "${CC:-cc}" >/dev/null; then
	scripts/build-preload.sh "$work/preload" "$arch"
	overlay=$work/preload/$arch.json
else
	echo "packages: there is no C compiler, so the preload library is left out; tests will need gcc or clang to build it" >&2
fi
CGO_ENABLED=0 go build -trimpath -overlay "$overlay" -ldflags '-s -w' -o "$program" ./cmd/holdfast
version=$(scripts/package-version.sh "$program")
scripts/build-packages.sh "$work/programs" "$version" "$output" "$@"
echo "packages: version $version is in $output" >&2
