package io.kvcluster.client.bulk;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

/** SHA-256 in hex. */
final class Sha256 {
    private Sha256() {}

    static String of(ByteString bytes) {
        return Hashing.sha256().hashBytes(bytes.asReadOnlyByteBuffer()).toString();
    }
}
