#!/bin/sh
# Creates the node's AOT cache during the image build, by running the workload of the warm-up. The cache holds the loaded and linked
# classes and the profiles of hot methods. It halves the startup time and shortens the warm-up. The training starts through the production
# entrypoint so that its JVM flags match later starts. A failure here fails the build.
set -eu
data=$(mktemp -d)
JAVA_OPTS="-Xms256m -Xmx256m -XX:+UseSerialGC -XX:AOTCacheOutput=/app/start.cache" /app/entrypoint.sh --train "$data" >"$data/log" 2>&1 || {
    cat "$data/log"
    exit 1
}
test -s /app/start.cache
chmod a+r /app/start.cache
rm -rf "$data"
