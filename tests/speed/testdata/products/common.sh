# shellcheck shell=sh
# Each run.sh installs a product into the user's cache directory, and tests it there with its own start command.
# Its arguments go to holdfast test, and HOLDFAST may name the program.
set -e
sources=$(cd "$(dirname "$0")" && pwd)
dir=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast-apps/$(basename "$sources")
mkdir -p "$dir"
cp "$sources"/* "$dir"
cd "$dir"

install_python() {
	if [ ! -e installed ]; then
		python3 -m venv .
		bin/pip install -q -r requirements.txt
		touch installed
	fi
	PATH=$dir/bin:$PATH
}

# install_node also requires the database that both products in JavaScript use.
install_node() {
	: "${PGHOST:?name a disposable PostgreSQL server with trust authentication}" "${PGPORT:?}" "${PGUSER:?}"
	node -e 'if (parseInt(process.versions.node) < 22) throw "this product needs Node.js 22"'
	[ -e node_modules/.package-lock.json ] || npm install --ignore-scripts --no-audit --no-fund "$@"
}

has_database() { psql -c '' "$1" 2>/dev/null; }

search() { "${HOLDFAST:-holdfast}" test --first "$@"; }
