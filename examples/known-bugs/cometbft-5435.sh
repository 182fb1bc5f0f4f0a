#!/bin/sh
# Sets up three validators, and a fourth node that has the signing key of the first. All have the double-signing guard on.
# That key has less than a third of the weight: a heavier validator skips block sync, and the guard then has no block to check.
set -eu
ORRERY_TWINS=$ORRERY_GROUP_COPY ORRERY_WEIGHTS="30 35 35" sh /testnet.sh
cp /setup/0/config/priv_validator_key.json /setup/3/config/
sed -i 's/^double_sign_check_height = .*/double_sign_check_height = 1/' /setup/*/config/config.toml
mv /setup/3/* /setup/copy/0/
rmdir /setup/3
