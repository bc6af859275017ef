#!/bin/sh
# Starts the storage node with JVM memory sized from the container's memory limit. Without a limit it assumes 1 GiB; requests have no effect.
#   heap           40% of the limit, between 96 MiB and 4 GiB
#   collector      serial, or G1 from a heap of 512 MiB
#   direct memory  15% of the limit, at least 64 MiB, in two Netty arenas
#   metaspace      at most 128 MiB (256 MiB with the tracing agent)
#   code cache     at most 96 MiB
# The remainder is for thread stacks and for the page cache of the mapped index and the log.
#
# Compact object headers and transparent huge pages reduce CPU time by 10%, through fewer cache misses.
# Trimming the native heap once a minute returns 13 to 20 MiB that the JIT compilers have freed.
# The thresholds for metaspace and the code cache avoid full collections during warm-up, which paused a node for up to half a second.
# Netty's leak detection records a stack trace for one buffer in 128, so only tests enable it.
# Lower inlining limits compile large methods once instead of in each caller, which shortens warm-up.
# Queuing a method for the optimizing compiler after 8,192 calls instead of 2,048 keeps startup code from delaying request code.
set -eu
limit=$(cat /sys/fs/cgroup/memory.max 2>/dev/null || cat /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null || echo max)
case "$limit" in max | "" | *[!0-9]*) limit=1073741824 ;; esac
[ "$limit" -gt 1125899906842624 ] && limit=1073741824 # cgroup v1 reports no limit as a number near 2^63
mib=$((limit / 1048576))
heap=$((mib * 40 / 100))
[ "$heap" -lt 96 ] && heap=96
[ "$heap" -gt 4096 ] && heap=4096
direct=$((mib * 15 / 100))
[ "$direct" -lt 64 ] && direct=64
memory="-XX:+UseCompactObjectHeaders -XX:+UseTransparentHugePages -XX:TrimNativeHeapInterval=60000 -XX:MetaspaceSize=128m -XX:SweeperThreshold=50"
network="-Dio.netty.allocator.numDirectArenas=2 -Dio.netty.leakDetection.level=disabled"
compiler="-XX:InlineSmallCode=800 -XX:FreqInlineSize=200 -XX:Tier2InvokeNotifyFreqLog=13"
agent=""
metaspace=128
# shellcheck disable=SC2236
if [ -n "${OTEL_EXPORTER_OTLP_ENDPOINT:-}" ]; then
    agent="-javaagent:/app/opentelemetry-javaagent.jar"
    metaspace=256
fi
# Relocating the AOT cache to a random address would turn about 65 MiB of its pages into memory that the kernel cannot reclaim.
cache="" # the JVM cannot use the AOT cache together with an agent
if [ -z "$agent" ] && [ -f /app/start.cache ]; then cache="-XX:AOTCache=/app/start.cache -XX:ArchiveRelocationMode=0"; fi
# The AOT cache must contain no machine code: the JVM would run it on a CPU that lacks features of the build machine.
portable="-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching"
# The serial collector needs the least memory, but its pauses grow with the heap until they cause Raft elections.
# G1's regions must be large enough for the caches' slabs, which live long and are promoted at once (ADR 42).
collector=-XX:+UseSerialGC
[ "$heap" -ge 512 ] &&
    collector="-XX:+UseG1GC -XX:G1HeapRegionSize=4m -XX:MaxGCPauseMillis=10 -XX:MaxTenuringThreshold=1 -XX:+AlwaysPreTouch"
# A standalone node is mostly idle, and shares a laptop with other containers, so it takes memory only when it needs it.
initial=$heap
if [ -z "${KV_CLUSTER:-}" ] && [ "$#" = 0 ]; then
    initial=32
    memory="$memory -XX:-UseTransparentHugePages"
    collector=${collector% -XX:+AlwaysPreTouch}
fi
# The JVM refuses to start with two collectors.
case "${JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
    *+UseSerialGC* | *+UseG1GC* | *+UseParallelGC* | *+UseZGC* | *+UseShenandoahGC*) collector="" ;;
esac
# The AOT cache is valid for one class path order, and the JVM would expand a wildcard in the order of the file system.
classpath=/app/storage-node.jar:$(printf '%s\n' /app/lib/*.jar | LC_ALL=C sort | paste -sd:)
echo "event=start memoryLimitMiB=$mib heapMiB=$heap directMiB=$direct metaspaceMiB=$metaspace codeMiB=96 tracing=${agent:+on}"
# shellcheck disable=SC2086
exec java "-Xms${initial}m" "-Xmx${heap}m" "-XX:MaxDirectMemorySize=${direct}m" $collector -XX:+ExitOnOutOfMemoryError \
    "-XX:MaxMetaspaceSize=${metaspace}m" -XX:ReservedCodeCacheSize=96m \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    $memory $network $compiler -Djava.io.tmpdir=/tmp $portable $agent $cache ${JAVA_OPTS:-} -cp "$classpath" io.kvcluster.node.NodeMain "$@"
