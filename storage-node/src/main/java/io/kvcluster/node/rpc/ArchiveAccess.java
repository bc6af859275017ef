package io.kvcluster.node.rpc;

import io.kvcluster.proto.archive.ReadArchiveRequest;
import io.kvcluster.proto.archive.ReadArchiveResponse;
import java.util.function.Consumer;

/** Reads the backup archive for clients. Implementations must be thread-safe and must not block. */
public interface ArchiveAccess {
    /** @param done called once, on any thread. Hashes and sets have their stored form */
    void read(ReadArchiveRequest request, Consumer<ReadArchiveResponse> done);
}
