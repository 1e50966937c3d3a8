#!/usr/bin/env bash
# Runs gofmt, and the linters and type checkers of the other languages:
#
#   scripts/lint.sh [FILE...]    # paths from the repository's root; by default every file
#
# Files in scripts/lint/exempt.txt are skipped, and tests are not type-checked. The pinned
# tools are installed into the user's cache directory when they are first needed.
set -uo pipefail
cd "$(dirname "$0")/.." || exit

config=scripts/lint
tools=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast/lint
shellcheck_version=0.11.0

say() { echo "lint: $*" >&2; }

is_test() { [[ /$1 =~ /(testdata|tests?)/|/test_[^/]*$|[._]test\.[a-z]+$ ]]; }

# ensure DIRECTORY PINS COMMAND... runs the command unless the directory was made from the same pins.
ensure() {
	local dir=$1 pins=$2
	shift 2
	cmp -s "$pins" "$dir/.installed" && return
	say "installing the tools of $pins into $dir"
	rm -rf "$dir" && mkdir -p "$dir" && cp "$pins" "$dir" && "$@" >&2 && cp "$pins" "$dir/.installed"
}

lint_go() {
	local unformatted
	unformatted=$("$(go env GOROOT)/bin/gofmt" -l "$@") || return
	[ -z "$unformatted" ] || {
		say "run gofmt -w on:"
		echo "$unformatted"
		return 1
	}
}

lint_python() {
	local dir=$tools/python file status=0
	ensure "$dir" $config/requirements.txt env PIP_ROOT_USER_ACTION=ignore \
		python3 -m pip install -q --disable-pip-version-check --target "$dir" -r $config/requirements.txt || return
	"$dir/bin/ruff" check -q --no-cache --isolated --target-version py315 --select E4,E7,E9,F,B "$@" || status=1
	for file; do # one at a time: scripts in different directories may share a name
		is_test "$file" && continue
		# What a file imports may be exempt, and so have no types.
		PYTHONPATH=$dir MYPYPATH=packages/python/src python3 -m mypy --strict --allow-untyped-calls --follow-imports=silent \
			--ignore-missing-imports --no-error-summary --cache-dir "$tools/mypy-cache" "$file" || status=1
	done
	return $status
}

lint_js() {
	local dir=$tools/node file out status=0
	ensure "$dir" $config/package.json npm install --prefix "$dir" --silent --no-audit --no-fund --no-package-lock || return
	scripts/install-adapters.sh node || return # tsc needs the types of the adapters' libraries
	cp $config/eslint.config.mjs "$dir" || return # beside the packages that it imports
	"$dir/node_modules/.bin/eslint" --max-warnings 0 -c "$dir/eslint.config.mjs" "$@" || status=1
	for file; do
		{ is_test "$file" || [[ $file == "$config"/* ]]; } && continue
		out=$("$dir/node_modules/.bin/tsc" --allowJs --checkJs --strict --noEmit --skipLibCheck --pretty false --target esnext \
			--module nodenext --typeRoots "$dir/node_modules/@types" --types node "$file") && continue
		# tsc also checks what the file imports, which may be exempt.
		[ -n "$out" ] || status=1
		grep -v '^ ' <<<"$out" | grep -vFf <(sed 's/$/(/' $config/exempt.txt) && status=1
	done
	return $status
}

lint_shell() {
	local dir=$tools/shellcheck-$shellcheck_version
	if [ -x "$dir/bin/shellcheck" ] || scripts/conda.sh "$dir" shellcheck=$shellcheck_version; then
		"$dir/bin/shellcheck" "$@"
	else
		say "using the system's shellcheck instead of $shellcheck_version"
		shellcheck "$@"
	fi
}

lint_java() {
	local out file files=() status=0
	local junit=$tools/junit
	for file; do # these are compiled for their tests, with the same warnings
		[[ $file =~ ^internal/app/testdata/(incidents|libraries|services)/|^tests/released/|^examples/flash-sale/ ]] || files+=("$file")
	done
	[ ${#files[@]} -gt 0 ] || return 0
	scripts/install-adapters.sh java || return
	ensure "$junit" packages/java/pom.xml mvn -q -B -f "$junit/pom.xml" dependency:copy-dependencies && out=$(mktemp -d) || return
	# The warnings that are turned off are about the libraries' own jars.
	javac -Xlint:all,-path,-classfile -Werror -proc:none -d "$out" \
		-sourcepath packages/java/src/main/java \
		-cp "adapters/java/target/classes:adapters/java/target/dependency/*:$junit/target/dependency/*" "${files[@]}" || status=1
	rm -rf "$out"
	return $status
}

lint_c() {
	local file server status=0
	for file; do # some warnings need the optimizer
		case $file in */server/*) server=-DSERVER ;; *) server=-USERVER ;; esac
		cc -std=gnu23 -Wall -Werror -O2 -U_FORTIFY_SOURCE "$server" -x c -c -o /dev/null "$file" || status=1
	done
	return $status
}

if [ $# -gt 0 ]; then
	all=$(printf '%s\n' "$@")
else
	all=$(git -c core.quotePath=false ls-files --cached --others --exclude-standard) || exit
fi

failed=""
# lint LANGUAGE PATTERN
lint() {
	local files=() file
	while read -r file; do
		[ -e "$file" ] && files+=("$file")
	done < <(grep -E "$2" <<<"$all" | grep -vxFf $config/exempt.txt)
	[ ${#files[@]} -gt 0 ] || return 0
	say "$1: ${#files[@]} files"
	case $1 in
	go) lint_go "${files[@]}" ;;
	python) lint_python "${files[@]}" ;;
	js) lint_js "${files[@]}" ;;
	shell) lint_shell "${files[@]}" ;;
	java) lint_java "${files[@]}" ;;
	c) lint_c "${files[@]}" ;;
	esac || failed="$failed $1"
}

for file; do
	[ -e "$file" ] || {
		say "$file does not exist"
		exit 2
	}
done
lint go '\.go$'
lint python '\.py$'
lint js '\.[cm]?js$'
lint shell '\.(ba)?sh$|^\.ci/run$'
lint java '\.java$'
lint c '\.[ch]$'

[ -z "$failed" ] || {
	say "FAILED:$failed"
	exit 1
}
