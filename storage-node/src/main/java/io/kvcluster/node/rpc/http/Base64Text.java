package io.kvcluster.node.rpc.http;

import java.util.Base64;

/** Decodes base64 in either alphabet of RFC 4648, so that HTTP accepts the output of gRPC tools and the CLI. */
final class Base64Text {
    private Base64Text() {}

    /** @throws IllegalArgumentException if the text is valid in neither alphabet */
    static byte[] decode(String text) {
        boolean url = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
        return (url ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text);
    }
}
