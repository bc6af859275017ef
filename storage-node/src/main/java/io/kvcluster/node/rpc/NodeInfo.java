package io.kvcluster.node.rpc;

/** The identity of this node, fixed at startup. */
public record NodeInfo(String cluster, String name, String version) {}
