package io.kvcluster.client;

/**
 * Describes how a request was served.
 *
 * @param node the name of the coordinating node
 * @param level the effective level, also if the request used {@link Level#DEFAULT}
 * @param replicas the number of replicas that had responded or acknowledged
 */
public record ServedBy(String node, Level level, int replicas) {}
