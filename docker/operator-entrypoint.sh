#!/bin/sh
# Starts the operator. The heap, which holds the informer caches, gets half of the container's memory limit.
set -eu
agent=""
if [ -n "${OTEL_EXPORTER_OTLP_ENDPOINT:-}" ]; then agent="-javaagent:/app/opentelemetry-javaagent.jar"; fi
cache="" # the JVM cannot use the AOT cache together with an agent
if [ -z "$agent" ] && [ -f /app/start.cache ]; then cache="-XX:AOTCache=/app/start.cache"; fi
# The AOT cache must contain no machine code: the JVM would run it on a CPU that lacks features of the build machine.
portable="-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching"
# The JVM refuses to start with two collectors.
collector=-XX:+UseSerialGC
case "${JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
    *+UseG1GC* | *+UseParallelGC* | *+UseZGC* | *+UseShenandoahGC*) collector="" ;;
esac
# The AOT cache is valid for one class path order, and the JVM would expand a wildcard in the order of the file system.
classpath=/app/operator.jar:$(printf '%s\n' /app/lib/*.jar | LC_ALL=C sort | paste -sd:)
# shellcheck disable=SC2086
exec java -XX:MaxRAMPercentage=50 $collector -XX:+ExitOnOutOfMemoryError --enable-native-access=ALL-UNNAMED \
    --sun-misc-unsafe-memory-access=allow -Djava.io.tmpdir=/tmp $portable $agent $cache ${JAVA_OPTS:-} \
    -cp "$classpath" io.kvcluster.operator.OperatorMain "$@"
