package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.util.UUID;

/** The value of a lock's key: an ID that is unique to one acquisition, then optionally a space and a description. */
final class LockValue {
    private LockValue() {}

    static ByteString unique(ByteString holder) {
        String id = UUID.randomUUID().toString();
        return holder.isEmpty()
                ? ByteString.copyFromUtf8(id)
                : ByteString.copyFromUtf8(id + " ").concat(holder);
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
