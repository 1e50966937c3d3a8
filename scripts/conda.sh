#!/bin/sh
# Installs packages from conda-forge, and from no other channel, into a directory:
#
#   scripts/conda.sh DIRECTORY NAME=VERSION...
#
# Exits with 127 if none of micromamba, mamba and conda is installed.
set -eu
directory=$1
shift

for tool in micromamba mamba conda; do
	if command -v "$tool" >/dev/null 2>&1; then
		exec "$tool" create -q -y -p "$directory" --override-channels -c conda-forge "$@" >&2
	fi
done
echo "conda: $* comes from conda-forge: install micromamba, mamba or conda" >&2
exit 127
