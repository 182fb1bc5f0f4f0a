#!/bin/sh
# Usage: go-install.sh <package>@<version> <folder> [cgo]
# Builds a program into the folder, in Docker or on this machine, and prints each package that is compiled.
# Without cgo, the program is static.
set -eu
unset GOOS GOARCH
export CGO_ENABLED=0 GOBIN="$2" GOTOOLCHAIN=auto GOFLAGS="-v -trimpath -buildvcs=false -modcacherw -gcflags=all=-dwarf=false"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# Since Go 1.23, the linker refuses references to runtime internals that older programs have.
ldflags="-s -w"
if go tool link -help 2>&1 | grep -q checklinkname; then ldflags="$ldflags -checklinkname=0"; fi

if [ "${3:-}" = cgo ]; then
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

{ go install -ldflags "$ldflags" "$1" && touch installed; } 2>&1 | tee log
if [ -e installed ]; then
  copy_libraries
  exit
fi
grep -Eq '(replace|exclude) directives' log || exit 1

# `go install` refuses such modules, so the program is built inside a copy of its module. Replacements by other modules
# apply. Replacements by folders outside the copy are dropped, and the required versions of those modules are used.
module=$(sed -n 's/.*(in \(.*@.*\)):$/\1/p' log)
cp -R "$(go list -m -f '{{.Dir}}' "$module")" module
chmod -R u+w module
cd module
sed -n 's/^\(replace\)\{0,1\}[[:space:]]*\([^ ]*\) *\(v[^ ]*\)\{0,1\} *=> *\(\.[^ ]*\).*/\2 \4 \3/p' go.mod >../folders
while read -r replaced folder version; do
  [ -e "$folder/go.mod" ] || go mod edit -dropreplace "$replaced${version:+@$version}"
done <../folders
go install -mod=mod -ldflags "$ldflags" "${1%@*}"
copy_libraries
