#!/bin/sh
# Usage: go-install.sh <package>@<version> <folder> [cgo] [<module>@<version>...]
#        go-install.sh <absolute path of a module> <folder> [cgo]
# Builds a program into the folder, in Docker or on this machine, and prints each package that is compiled. Errors go to
# stderr. Without cgo, the program is static. The modules replace the versions that the program requires.
set -eu
unset GOOS GOARCH
export CGO_ENABLED=0 GOBIN="$2" GOTOOLCHAIN=auto GOFLAGS="-v -trimpath -buildvcs=false -modcacherw -gcflags=all=-dwarf=false"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
program=$1
shift 2

# Since Go 1.23, the linker refuses references to runtime internals that older programs have.
ldflags="-s -w"
if go tool link -help 2>&1 | grep -q checklinkname; then ldflags="$ldflags -checklinkname=0"; fi

if [ "${1:-}" = cgo ]; then
  shift
  CGO_ENABLED=1
  ldflags="$ldflags -extldflags=-Wl,-rpath,\$ORIGIN/../lib"
fi

# Some modules, such as CosmWasm's, contain a shared library. It is copied to the folder lib next to the program's folder.
copy_libraries() {
  [ "$CGO_ENABLED" = 1 ] || return 0
  ldd "$GOBIN"/* | sed -n 's/.* => \(.*\) (0x.*/\1/p' | while read -r library; do
    case "$library" in "$(go env GOMODCACHE)"/* | "$work"/*) install -D "$library" "$GOBIN/../lib/${library##*/}" ;; esac
  done
}

try_go() {
  command=$1
  shift
  { go "$command" -ldflags "$ldflags" "$@" && touch "$work/installed"; } 2>&1 | tee "$work/log"
  [ -e "$work/installed" ]
}

# Go goes on to compile other packages after an error, so its messages are repeated without the names of packages.
fail_with_messages() {
  grep -Ev '^(go: downloading .*|[^ ]*)$' "$work/log" | head -n 12 >&2
  exit 1
}

# Prints the module of the program: the longest prefix of its path that has this version.
find_module() {
  path=${program%@*}
  until go list -m "$path@${program#*@}" >/dev/null 2>"$work/log"; do
    case "$path" in */*/*) path=${path%/*} ;; *) fail_with_messages ;; esac
  done
  echo "$path@${program#*@}"
}

if [ "${program#/}" != "$program" ]; then
  cd "$program"
  export GOWORK=off
  try_go build -o "$GOBIN/${program##*/}" . || fail_with_messages
  copy_libraries
  exit
elif [ $# -gt 0 ]; then
  module=$(find_module)
elif try_go install "$program"; then
  copy_libraries
  exit
elif grep -q 'loading deprecation for' log; then
  # `go install` reads the list of a module's versions, which a proxy that serves only exact versions does not have.
  module=$(find_module)
else
  grep -Eq '(replace|exclude) directives' log || fail_with_messages
  module=$(sed -n 's/.*(in \(.*@.*\)):$/\1/p' log)
fi

# Where `go install` cannot be used, or a dependency must be changed, the program is built inside a copy
# of its module. Replacements by other modules apply. Replacements by folders outside the copy are dropped, and the
# required versions of those modules are used.
go mod download "$module"
cp -R "$(go list -m -f '{{.Dir}}' "$module")" module
chmod -R u+w module
cd module
sed -n 's/^\(replace\)\{0,1\}[[:space:]]*\([^ ]*\) *\(v[^ ]*\)\{0,1\} *=> *\(\.[^ ]*\).*/\2 \4 \3/p' go.mod >../folders
while read -r replaced folder version; do
  [ -e "$folder/go.mod" ] || go mod edit -dropreplace "$replaced${version:+@$version}"
done <../folders
for dependency in "$@"; do go mod edit -dropreplace "${dependency%@*}"; done
[ $# -eq 0 ] || go get "$@"
try_go install -mod=mod "${program%@*}" || fail_with_messages
for dependency in "$@"; do
  go version -m "$GOBIN" | awk '$1 == "dep" { print $2 }' | grep -Fqx "${dependency%@*}" && continue
  echo "${dependency%@*} is not a module that the program uses. Check its path, or remove it from the list." >&2
  exit 1
done
copy_libraries
