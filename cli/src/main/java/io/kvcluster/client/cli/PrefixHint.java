package io.kvcluster.client.cli;

import com.google.protobuf.ByteString;
import io.kvcluster.client.cli.common.Output;

/** The hint for a prefix that was probably meant as a pattern. */
final class PrefixHint {
    private PrefixHint() {}

    /** Prints the hint if the prefix contains a wildcard. Call it when the prefix has matched no key. */
    static void explainWildcard(Output output, ByteString prefix) {
        if (prefix.toStringUtf8().matches("(?s).*[*?].*")) {
            output.hint(
                    "A prefix has no wildcards, so * and ? match only themselves. The prefix user/ matches user/1.");
        }
    }
}
