#!/bin/sh
# Usage: npm-build.sh <folder>
# Runs the install scripts of the packages in <folder>/node_modules, in Docker or on this machine. Native add-ons are
# compiled for the Node.js in that folder, instead of being downloaded from outside the registry.
set -eu
cd "$1"
node=$(echo "$PWD"/node_modules/node-linux-*)

# npm's own node-gyp is used, because older copies among the packages fail with Python 3.12.
rm -f node_modules/.bin/node-gyp
# npm 12 skips install scripts unless they are allowed, and still reports success.
# The compiler may be newer than the C++ library in the image.
LDFLAGS=-static-libstdc++ npm_config_nodedir="$node" npm_config_build_from_source=true npm_config_dangerously_allow_all_scripts=true \
  npm rebuild --no-bin-links --ignore-scripts=false --no-update-notifier

rm -rf package.json package-lock.json "$node/include" "$node/share"
find node_modules -path '*/build/Release/*' \( -name .deps -o -name '*.o' -o -name '*.a' \) -prune -exec rm -rf {} +
