package io.kvcluster.node.storage.log;

/**
 * An item of a segment index file: enough of an entry to rebuild its user's state, without the value.
 *
 * @param lsn the LSN under which the entry was first written
 * @param key at most 65,535 bytes; empty for entries that have no key
 * @param meta type-specific data for recovery
 */
public record IndexedEntry(EntryType type, int partition, long lsn, Location at, byte[] key, byte[] meta) {}
