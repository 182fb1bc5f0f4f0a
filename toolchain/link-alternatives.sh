#!/bin/sh
# Usage: link-alternatives.sh ROOT ARCHIVE...
# Creates the links that installing Debian packages would create with update-alternatives, such as /usr/bin/java, in a folder
# with the unpacked packages. Installation scripts change the machine, so this script reads them and never runs them. It
# expands their variables and `for` loops, but not the arguments of functions or the output of commands.
set -eu
root=$(realpath "$1")
shift
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Prints "priority link target" for each link of an installation script.
# shellcheck disable=SC2016
list_links='
  # Replaces the references to one variable.
  function replace(text, name, value,    done) {
    while (match(text, "[$]([{]" name "[}]|[A-Za-z0-9_]+)")) {
      reference = substr(text, RSTART, RLENGTH)
      done = done substr(text, 1, RSTART - 1) (reference == "$" name || reference == "${" name "}" ? value : reference)
      text = substr(text, RSTART + RLENGTH)
    }
    return done text
  }
  # Prints the links of a command, once for each value of the loop variables in it.
  function print_links(command,    name, count, words, i, priority) {
    for (name in loops) {
      if (replace(command, name, "") == command) continue
      count = split(loops[name], words)
      for (i = 1; i <= count; i++) if (words[i] !~ /[$]/) print_links(replace(command, name, words[i]))
      return
    }
    count = split(command, words)
    for (i = 1; i <= count; i++) {
      if (words[i] == "--install") priority = words[i + 4] + 0
      if (words[i] == "--install" || words[i] == "--slave") print priority + 0, words[i + 1], words[i + 3]
    }
  }
  /^[ \t]*#/ { next }
  {
    while (sub(/\\$/, "") && (getline rest) > 0) $0 = $0 rest
    gsub(/["\047]/, "")
    for (name in variables) $0 = replace($0, name, variables[name])
    sub(/^[ \t]*((local|readonly|export)[ \t]+)?/, "")
    gsub(/;/, " ; ")
  }
  /^[A-Za-z_][A-Za-z0-9_]*=/ && !/[$][(]|`/ {
    variables[substr($0, 1, index($0, "=") - 1)] = substr($0, index($0, "=") + 1)
  }
  $1 == "for" && $3 == "in" {
    delete variables[$2]
    loops[$2] = ""
    for (i = 4; i <= NF && $i != ";"; i++) loops[$2] = loops[$2] " " $i
  }
  /update-alternatives/ { print_links($0) }
'

touch "$work/links"
for archive in "$@"; do
  rm -rf "$work/control"
  dpkg-deb --control "$archive" "$work/control"
  if [ -f "$work/control/postinst" ]; then awk "$list_links" "$work/control/postinst" >>"$work/links"; fi
done

exists() { [ -e "$1" ] || [ -L "$1" ]; }

# The highest priority wins, as in update-alternatives.
LC_ALL=C sort -k1,1nr "$work/links" | while read -r _ link target; do
  case "$link $target" in *'$'*) continue ;; /*" "/*) ;; *) continue ;; esac
  # An absolute link among the unpacked files leads to the files of this machine.
  folder=$(realpath --canonicalize-missing "$root$(dirname "$link")")
  case "$folder/" in "$root"/*) ;; *) continue ;; esac
  if exists "$root$target" && ! exists "$root$link"; then
    mkdir -p "$folder"
    ln -s "$target" "$root$link"
  fi
done
