package io.kvcluster.client.cli.common;

import java.util.Map;

/** The advice that follows an error message. */
public final class Remedies {
    private static final Map<String, String> OF_LINKS = Map.of(
            "READ_ONLY", "Use the primary cluster. kv status shows the role of this one, and whether it is read-only",
            "MULTI_WRITER_KEY",
                    "Use a level other than strong and no condition, or a key outside spec.link.multiWriterPrefixes",
            "LINK_DOWN",
                    "Check the link with kubectl describe kvcluster. To write without the other cluster, use --replication async");

    private static final Map<String, String> OF_ACCESS = Map.of(
            "TLS_REQUIRED",
                    "Set --credentials or $KV_CREDENTIALS to a credentials directory. kubectl kv login writes one",
            "TLS_FAILED",
                    "Check the directory in --credentials or $KV_CREDENTIALS. kubectl kv login --trust-only updates its ca.crt and server-name",
            "UNAUTHENTICATED",
                    "Check the token or certificate in --credentials or $KV_CREDENTIALS, or $KV_PLAINTEXT_TOKEN for a standalone node. A change of spec.security.access takes up to two minutes to reach the nodes",
            "FORBIDDEN", "Grant the permission in spec.security.access, or use other --credentials");

    private static final Map<String, String> OF_CONNECTIONS = Map.of(
            "NODE_UNREACHABLE",
                    "Check that the cluster is running, or set its address with --server or $KV_SERVER. To start a cluster on this machine, run kv local up",
            "NO_ANSWER", "Check the cluster with kv status, or allow more time with --timeout",
            "WRONG_PORT", "Set the gRPC port with --server or $KV_SERVER");

    private Remedies() {}

    /** Returns whether there is advice for this particular reason. */
    public static boolean exist(String reason) {
        return OF_LINKS.containsKey(reason) || OF_ACCESS.containsKey(reason) || OF_CONNECTIONS.containsKey(reason);
    }

    /** Returns the message, the reason code and any advice for that reason. */
    public static String explain(String message, String reason) {
        return message + " [" + reason + "]" + of(reason, false);
    }

    /** Returns a line break and the advice, or an empty string if there is none. */
    public static String of(String reason, boolean retryable) {
        if (exist(reason)) {
            return "\n" + OF_LINKS.getOrDefault(reason, OF_ACCESS.getOrDefault(reason, OF_CONNECTIONS.get(reason)));
        }
        if (reason.equals("DISK_FULL")) {
            return "\nRetry when the disks have space. kv status names the full ones";
        }
        return retryable ? "\nThe error is temporary: retry, or check kv status" : "";
    }
}
