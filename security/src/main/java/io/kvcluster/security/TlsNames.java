package io.kvcluster.security;

/** The fixed names in the cluster's certificates. They are verified instead of addresses, which change. */
public final class TlsNames {
    public static final String NODE = "node.kvcluster.internal";
    public static final String OPERATOR = "operator.kvcluster.internal";

    private TlsNames() {}
}
