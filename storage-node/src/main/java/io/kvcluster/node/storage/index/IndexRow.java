package io.kvcluster.node.storage.index;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.storage.log.Location;

/** One result of an index scan: a key with the metadata, location and LSN of its newest record. */
public record IndexRow(Key key, byte[] meta, Location at, long lsn) {}
