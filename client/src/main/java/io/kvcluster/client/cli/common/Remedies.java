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

    private Remedies() {}

    public static boolean concernsLink(String reason) {
        return OF_LINKS.containsKey(reason);
    }

    /** Returns a line break and the advice, or an empty string if there is none. */
    public static String of(String reason, boolean retryable) {
        if (concernsLink(reason)) {
            return "\n" + OF_LINKS.get(reason);
        }
        return retryable ? "\nThe error is temporary: retry, or check kv status" : "";
    }
}
