#!/bin/sh
# Creates the node's AOT cache during the image build, by running the node with two peers and some clients. The cache holds the loaded and linked
# classes and the profiles of hot methods. It halves the startup time and speeds up the first requests. The node starts through the production
# entrypoint so that its JVM flags match later starts. A failure here fails the build.
set -eu
data=$(mktemp -d)
JAVA_OPTS="-Xms160m -Xmx160m -XX:+UseSerialGC -XX:AOTCacheOutput=/app/start.cache" java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    -cp "/app/storage-node.jar:/app/lib/*" io.kvcluster.node.training.TrainingRun "$data" 127.99.1 /app/entrypoint.sh >"$data/log" 2>&1 || {
    cat "$data/log"
    exit 1
}
test -s /app/start.cache
chmod a+r /app/start.cache
rm -rf "$data"
