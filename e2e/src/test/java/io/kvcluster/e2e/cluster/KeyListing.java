package io.kvcluster.e2e.cluster;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KeyPage;
import io.kvcluster.client.KvClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Reads every page of a key listing. */
public final class KeyListing {
    private static final int PAGE_KEYS = 1_000;

    private KeyListing() {}

    /** Returns the keys with the prefix, or the failure of the first page that fails. */
    public static KvClient.Answer<List<ByteString>> of(KvClient client, String prefix, Duration pageTimeout) {
        List<ByteString> keys = new ArrayList<>();
        ByteString after = ByteString.EMPTY;
        do {
            switch (client.keys(ByteString.copyFromUtf8(prefix), after, PAGE_KEYS, pageTimeout)) {
                case KvClient.Answer.Got(KeyPage page) -> {
                    keys.addAll(page.keys());
                    after = page.next();
                }
                case KvClient.Answer.Failed<KeyPage> failed -> {
                    return new KvClient.Answer.Failed<>(failed.reason(), failed.message());
                }
            }
        } while (!after.isEmpty());
        return new KvClient.Answer.Got<>(keys);
    }
}
