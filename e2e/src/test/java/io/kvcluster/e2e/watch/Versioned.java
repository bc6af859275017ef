package io.kvcluster.e2e.watch;

/** A key's value and its version, in a cache or in the store. */
public record Versioned(String value, long version) {}
