#!/bin/sh
# Creates a certificate authority, a private certificate for each member, and a shared one for the connector.
set -eu
key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365"
openssl req -x509 $key -subj /CN=ca -keyout /tmp/ca.key -out /setup/shared/ca.crt

issue() { # <path without extension> <host name>
  openssl req -x509 $key -subj "/CN=${2%%.*}" -keyout "$1.key" -out "$1.crt" \
    -CA /setup/shared/ca.crt -CAkey /tmp/ca.key \
    -addext "subjectAltName=DNS:$2" -addext basicConstraints=CA:FALSE
}

issue /setup/shared/client client
ordinal=0
for host in $ORRERY_MEMBERS; do
  issue "/setup/$ordinal/server" "$host"
  ordinal=$((ordinal + 1))
done
