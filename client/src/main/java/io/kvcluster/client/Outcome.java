package io.kvcluster.client;

/** The result of a read or a write. */
public sealed interface Outcome permits GetOutcome, WriteOutcome {}
