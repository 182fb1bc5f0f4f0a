#!/bin/bash
# Runs a command in a copy of the project, as an unprivileged user without compilers. The account exists only in the
# current mount namespace, which must be a new one. Usage: as-user.sh <id> <home> <project> <command>...
set -euo pipefail
id="$1" home="$2" project="$3"
shift 3
printf 'root:x:0:0::/root:/bin/sh\nordinary:x:%s:%s::%s:/bin/sh\n' "$id" "$id" "$home" > "$home/accounts"
mount --bind "$home/accounts" /etc/passwd
printf 'root:x:0:\nordinary:x:%s:\n' "$id" > "$home/groups"
mount --bind "$home/groups" /etc/group
for program in $(type -ap buildah cargo cc gcc go rustc); do
  mount --bind /dev/null "$program"
done
mount --bind "$project/node_modules" "$home/orrery/node_modules"
cd "$home/orrery"
exec setpriv --reuid="$id" --regid="$id" --clear-groups env --ignore-environment \
  HOME="$home" USER=ordinary DOCKER_HOST="$DOCKER_HOST" \
  PATH="$home/bin:$home/orrery/node_modules/.bin:/usr/local/bin:/usr/bin:/bin" "$@"
