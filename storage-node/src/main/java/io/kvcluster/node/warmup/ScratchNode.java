package io.kvcluster.node.warmup;

import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.security.SecurityVolume;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A member of a {@link ScratchCluster}. It listens on free ports of the loopback address. */
public interface ScratchNode {
    String HOST = "127.0.0.1";

    int PARTITIONS = 32;

    /** The heap from which each member derives its limits. The workload uses only a small part of it. */
    long HEAP_BYTES = 96 << 20;

    interface Starter {
        /** @param failed called, instead of halting the process, if the node cannot continue */
        ScratchNode start(int index, Path directory, Optional<SecurityVolume> security, Consumer<Throwable> failed)
                throws Exception;
    }

    /** A port is 0 if it is closed. */
    record Ports(int grpc, int peer, int http, int https, int redis) {}

    String name();

    String storeId();

    int incarnation();

    Ports ports();

    /** @param addresses the peer address of each store */
    void join(RingTable ring, Map<String, String> addresses);

    /** Whether the node takes clients, and reaches all other members. */
    boolean isReady();

    /** Stops the node without a drain, and releases its threads, files and ports. Blocks. */
    void discard() throws InterruptedException;
}
