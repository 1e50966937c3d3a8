#!/bin/sh
# Installs the libraries behind the adapters of ./adapters, each beside its adapter and in the
# version that its folder names, and compiles what needs it. Arguments are languages; without
# any, all. Ruby's gem is the system's: apt-get install ruby-redis.
# "programs", "clients", "services", "queues", "queues/arq", "libraries/oldest", "libraries/newest" and "incidents"
# are the applications in internal/app/testdata. So is "frameworks", which the test that needs it installs.
set -u
cd "$(dirname "$0")/../adapters" || exit

say() { echo "install-adapters: $*" >&2; }

# libraries LIST FOLDER COMMAND... fills the folder, unless it has those of the same list.
libraries() {
	list=$1 into=$2
	shift 2
	cmp -s "$list" "$into/.installed" && return
	say "getting the libraries of $language/$list"
	rm -rf "$into"
	"$@" >&2 && cp "$list" "$into/.installed"
}

# A startup hook of the interpreter may change a new library once, as some do to certifi. A test would take that for a
# write of the application, so the interpreter is started here.
python_libraries() {
	libraries requirements.txt lib env PIP_ROOT_USER_ACTION=ignore \
		python3 -m pip install -q --disable-pip-version-check --target lib -r requirements.txt &&
		PYTHONPATH=lib python3 -c ''
}

node_libraries() { libraries package.json node_modules npm install --silent --no-audit --no-fund --no-package-lock; }

# all_libraries installs those of a directory that has programs in Python, JavaScript and Java.
all_libraries() {
	python_libraries && node_libraries &&
		libraries pom.xml target/dependency mvn -q -B dependency:copy-dependencies -DincludeScope=runtime
}

compile() {
	javac --release 25 -Xlint:all,-path,-classfile -Werror -proc:none -d target/classes -cp 'target/dependency/*' "$@"
}

install() {
	case $language in
	python | programs | queues/arq) python_libraries ;;
	node) node_libraries ;;
	services | queues) python_libraries && node_libraries ;;
	clients) all_libraries ;;
	incidents | frameworks) all_libraries && compile ./*/*.java ;;
	libraries/*) all_libraries && compile ./*.java ../*.java ;;
	java)
		libraries pom.xml target/dependency mvn -q -B dependency:copy-dependencies -DincludeScope=runtime &&
			javac -proc:none -d target/classes -cp 'target/dependency/*' -sourcepath ../../packages/java/src/main/java ./*.java
		;;
	rust)
		built=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast/cargo # every clone finds the crates compiled
		cargo build -q --locked --target-dir "$built" && mkdir -p target && cp -f "$built/debug/rslock-adapter" target
		;;
	ruby) ruby -r redis -e '' ;;
	esac
}

[ $# -gt 0 ] || set -- python node java ruby rust programs clients services queues queues/arq libraries/oldest libraries/newest incidents
status=0
for language; do
	dir=$language
	[ -d "$dir" ] || dir=../internal/app/testdata/$language
	(cd "$dir" && install) || {
		say "the adapters in $language cannot be had here"
		status=1
	}
done
exit $status
