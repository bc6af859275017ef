package io.kvcluster.operator.resources;

/** The ports of a storage node, the same on every node. */
public final class Ports {
    public static final int CLIENT = 50051;
    /** For peers and the operator. Never exposed by the client Service. */
    public static final int PEER = 50052;

    public static final int HTTP = 8080;

    /** Behind the leader Service. On these ports a follower forwards writes to the single leader. */
    static final int LEADER_GRPC = 50053;

    static final int LEADER_HTTP = 50080;

    /** Open only while clientAuth is Permissive or Required. */
    public static final int HTTPS = 8443;

    static final int LEADER_HTTPS = 50443;

    /** Open only if spec.resp is set. */
    public static final int REDIS = 6379;

    private Ports() {}
}
