package io.kvcluster.client.cli.common;

import com.google.protobuf.ByteString;

/** The hint for a prefix that was probably meant as a pattern. */
public final class PrefixHint {
    private PrefixHint() {}

    /** Prints the hint if the prefix contains a wildcard. Call it when the prefix has matched no key. */
    public static void explainWildcard(Output output, ByteString prefix) {
        if (prefix.toStringUtf8().matches("(?s).*[*?].*")) {
            output.hint(
                    "A prefix has no wildcards, so * and ? match only themselves. The prefix user/ matches user/1.");
        }
    }
}
