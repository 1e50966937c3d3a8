#!/bin/sh
# Compiles the preload library that Linux programs embed for machines without a C compiler:
#
#   scripts/build-preload.sh DIRECTORY ARCH...
#   go build -overlay DIRECTORY/ARCH.json ./cmd/holdfast
#
# The overlay shows the library to the go command, so that the checkout stays as it is.
set -eu
mkdir -p "$1"
into=$(cd "$1" && pwd)
shift
scripts=$(cd "$(dirname "$0")" && pwd)
cd "$scripts/../internal/world/virtual/library"

for arch; do
	case $arch in
	amd64) cc=x86_64-linux-gnu-gcc ;;
	arm64) cc=aarch64-linux-gnu-gcc ;;
	*) echo "build-preload: virtual time does not support $arch" >&2 && exit 1 ;;
	esac
	if [ "$(go env GOHOSTOS)/$(go env GOHOSTARCH)" = "linux/$arch" ]; then
		cc=${CC:-cc}
	fi
	command -v "$cc" >/dev/null || {
		echo "build-preload: linux/$arch needs $cc: apt-get install crossbuild-essential-$arch" >&2
		exit 1
	}
	# shellcheck disable=SC2046 # a list of words
	"$cc" -o "$into/$arch.so" ./*.c $(cat flags)
	for server in server postgres mysql; do
		# shellcheck disable=SC2046 # lists of words
		"$cc" -o "$into/$arch-$server.so" $(cat $server/sources flags)
	done
	files=
	for kind in "" -server -postgres -mysql; do
		"$scripts/check-glibc.sh" "$into/$arch$kind.so"
		files="$files, \"$PWD/released$kind.so\": \"$into/$arch$kind.so\""
	done
	printf '{"Replace": {%s}}\n' "${files#, }" >"$into/$arch.json"
done
