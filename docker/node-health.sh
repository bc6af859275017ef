#!/usr/bin/env bash
# Exits with 0 if the node of this container serves clients. The base image has no HTTP client.
set -euo pipefail
host=${KV_BIND_ADDRESS:-0.0.0.0}
[[ $host != 0.0.0.0 && $host != :: ]] || host=127.0.0.1
exec 3<> "/dev/tcp/$host/${KV_HTTP_PORT:-8080}"
printf 'GET /health/ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
response=$(cat <&3)
echo "${response##*$'\r\n'}"
[[ $response == "HTTP/1.1 200 "* ]]
