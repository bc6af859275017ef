package io.kvcluster.client.cli.common;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KeyPage;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.bulk.KeySelection;
import java.io.IOException;
import java.time.Duration;

/** Lists the keys of a selection, a page at a time. */
public record KeyPages(KvClient client, KeySelection selection, Duration timeout) {
    public KeyPage after(ByteString key, int most) throws IOException {
        return switch (client.keys(selection.prefix(), key, most, timeout)) {
            case KvClient.Answer.Got(KeyPage page) ->
                new KeyPage(page.keys().stream().filter(selection::includes).toList(), page.next());
            case KvClient.Answer.Failed(String reason, String message) ->
                throw new IOException("failed to list keys: " + Remedies.explain(message, reason));
        };
    }
}
