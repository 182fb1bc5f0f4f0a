#!/bin/sh
# Builds /busybox in a Debian root file system. Like the official image, it has the default configuration without the
# options of `sync`. Debian's own build has other commands, and its shell runs them without a search of the PATH.
set -eu
sed -n '1s/^deb /deb-src /p' /etc/apt/sources.list > /sources.list
mv /sources.list /etc/apt/sources.list
mkdir /source
cd /source
apt-get update
apt-get source --download-only busybox
tar --extract --strip-components 1 --file busybox_*.orig.tar.bz2
make defconfig
sed -i -e 's/^# CONFIG_STATIC is not set/CONFIG_STATIC=y/' \
  -e 's/^CONFIG_FEATURE_SYNC_FANCY=y/# CONFIG_FEATURE_SYNC_FANCY is not set/' .config
make --jobs "$(nproc)" busybox
mv busybox /
