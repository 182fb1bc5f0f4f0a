#!/bin/bash
# Runs a command as an unprivileged user without compilers, with umask 027 and only the given environment variables. The
# account exists only in the current mount namespace, which must be a new one.
# Usage: as-user.sh <id> <home> <project> <working folder> [<name>=<value>...] <command>...
set -euo pipefail
id="$1" home="$2" project="$3" folder="$4"
shift 4
printf 'root:x:0:0::/root:/bin/sh\nordinary:x:%s:%s::%s:/bin/sh\n' "$id" "$id" "$home" > "$home/accounts"
mount --bind "$home/accounts" /etc/passwd
printf 'root:x:0:\nordinary:x:%s:\n' "$id" > "$home/groups"
mount --bind "$home/groups" /etc/group
for program in $(type -ap buildah c++ cargo cc g++ gcc go make rustc); do
  mount --bind /dev/null "$program"
done
mount --bind "$project/node_modules" "$home/orrery/node_modules"
cd "$folder"
umask 027
exec setpriv --reuid="$id" --regid="$id" --clear-groups env --ignore-environment \
  HOME="$home" USER=ordinary PATH="$home/bin:$home/node/bin:/usr/local/bin:/usr/bin:/bin" "$@"
