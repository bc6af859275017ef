package io.kvcluster.client.cli.common;

import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import java.io.IOException;

/** A way to a cluster that replaces {@code --server} and {@code --forward}. */
public interface ClusterRoute {
    /** Opens the route on the first call. The result has no credentials. */
    KvClientConfig open() throws IOException, InterruptedException;

    /** Connects with the credentials that belong to the route, if the cluster needs any. */
    KvClient connect() throws IOException, InterruptedException;

    /** Names the cluster in messages. */
    String name();

    /** Returns the start of a command line that uses this route, for use in hints. */
    String command(String verb);
}
