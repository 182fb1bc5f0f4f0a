#!/bin/sh
# Stores /work/files in the Secret that the argument names. An existing Secret is kept, because the chain depends on it.
set -eu
account=/var/run/secrets/kubernetes.io/serviceaccount
data=$(for file in /work/files/*; do printf '"%s":"%s",' "${file##*/}" "$(base64 <"$file" | tr -d '\n')"; done)
printf '{"metadata":{"name":"%s"},"data":{%s}}' "$1" "${data%,}" >/work/secret.json
status=$(curl --silent --show-error --retry 5 --retry-all-errors --connect-timeout 2 --output /work/answer.json \
  --write-out '%{http_code}' --cacert $account/ca.crt --header "Authorization: Bearer $(cat $account/token)" \
  --json @/work/secret.json "https://kubernetes.default.svc/api/v1/namespaces/$(cat $account/namespace)/secrets")
[ "$status" = 201 ] || [ "$status" = 409 ] || { cat /work/answer.json; exit 1; }
