package io.kvcluster.node.storage.log;

import java.nio.ByteBuffer;

/**
 * An entry read from the log. A relocated entry appears with its original type and payload.
 *
 * @param lsn the LSN under which the entry was first written
 * @param buffer holds the payload at {@code payloadAt}; during a scan, valid only within the visitor call
 */
public record StoredEntry(
        EntryType type,
        int partition,
        long lsn,
        long hlc,
        Location at,
        ByteBuffer buffer,
        int payloadAt,
        int payloadBytes)
        implements LogReader.ReadOutcome {}
