package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** The values that one contender writes to a lock's key: a unique ID, then optionally a space and a description. Thread-safe. */
final class LockValue {
    private final ByteString id = ByteString.copyFromUtf8(UUID.randomUUID().toString());
    private final ByteString description;
    private final AtomicLong abandoned = new AtomicLong();

    LockValue(ByteString holder) {
        this.description =
                holder.isEmpty() ? holder : ByteString.copyFromUtf8(" ").concat(holder);
    }

    ByteString current() {
        long count = abandoned.get();
        return id.concat(ByteString.copyFromUtf8(count == 0 ? "" : "." + count)).concat(description);
    }

    /**
     * <b>Must</b>: call after an unknown outcome of a write that creates the key. That write can still arrive after a later
     * holder has released the lock, and its value must not satisfy this contender's {@link Txn.Builder#ifHeld}.
     */
    void abandon() {
        abandoned.incrementAndGet();
    }

    /** Includes the abandoned values. */
    boolean isOwn(ByteString value) {
        return value.startsWith(id);
    }

    static ByteString holder(ByteString value) {
        for (int i = 0; i < value.size(); i++) {
            if (value.byteAt(i) == ' ') {
                return value.substring(i + 1);
            }
        }
        return ByteString.EMPTY;
    }
}
