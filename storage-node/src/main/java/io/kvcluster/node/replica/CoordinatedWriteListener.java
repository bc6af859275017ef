package io.kvcluster.node.replica;

import io.kvcluster.node.version.KeyRecord;

/**
 * Follows a client's write on its coordinator: {@code stamped} and then the write's result, or only {@code refused}.
 */
public interface CoordinatedWriteListener extends WriteListener {
    /** The client has its response. <b>Must</b>: the write gets no dot then, or it would replace the writes that followed it. */
    boolean isAbandoned();

    /**
     * The write has its dot and was queued for the disk. {@code record} is the complete record to send to the other
     * replicas.
     */
    void versionAssigned(KeyRecord record, byte[] encoded);
}
