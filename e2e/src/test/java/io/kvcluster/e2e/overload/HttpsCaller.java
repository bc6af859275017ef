package io.kvcluster.e2e.overload;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.client.Level;
import io.kvcluster.e2e.cluster.ClientTls;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.security.Certificates;
import io.kvcluster.security.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.cert.X509Certificate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocketFactory;

/**
 * Does its I/O on the calling thread. {@link java.net.http.HttpClient} reads all connections on one thread, which falls so far
 * behind on a busy machine that nodes disconnect it as stalled.
 */
final class HttpsCaller implements Protocol.Caller {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_MILLIS = (int) Protocol.TIMEOUT.toMillis();

    static {
        // By default, only five connections per node are kept open between requests.
        System.setProperty("http.maxConnections", "1024");
    }

    private final NodeClient node;
    private final Level level;
    private final SSLSocketFactory sockets;
    private final String authorization;

    HttpsCaller(NodeClient node, Level level) {
        Credentials credentials = node.credentials().orElseThrow();
        this.node = node;
        this.level = level;
        this.sockets = ClientTls.context(credentials).getSocketFactory();
        this.authorization = "Bearer " + credentials.token().orElseThrow().reveal();
    }

    @Override
    public String call(boolean put, ByteString key, ByteString value) {
        try {
            HttpsURLConnection request = request(key);
            request.setRequestProperty(put ? "Content-Type" : "Accept", "application/octet-stream");
            if (put) {
                request.setRequestMethod("PUT");
                request.setDoOutput(true);
                request.setFixedLengthStreamingMode(value.size());
                try (OutputStream body = request.getOutputStream()) {
                    value.writeTo(body);
                }
            }
            boolean succeeded = request.getResponseCode() == 200;
            try (InputStream response = succeeded ? request.getInputStream() : request.getErrorStream()) {
                byte[] body = response.readAllBytes();
                if (body.length < request.getContentLength()) {
                    return "disconnected during the response";
                }
                if (!succeeded) {
                    return JSON.readTree(body).path("reason").asText();
                }
                return put ? Outcomes.OK : Outcomes.ofValue(UnsafeByteOperations.unsafeWrap(body), value);
            }
        } catch (IOException e) {
            return Protocol.summary(e);
        }
    }

    private HttpsURLConnection request(ByteString key) throws IOException {
        String path = NodeClient.kv(key.toStringUtf8(), "consistency=" + level.label());
        var request = (HttpsURLConnection)
                node.address().https().resolve(path).toURL().openConnection();
        request.setSSLSocketFactory(sockets);
        request.setHostnameVerifier((_, session) -> hasServerName(session));
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setRequestProperty("Authorization", authorization);
        return request;
    }

    /** The certificate names the cluster, not the pod's address. */
    private boolean hasServerName(SSLSession session) {
        String name = node.credentials().orElseThrow().serverName();
        try {
            return Certificates.dnsNames((X509Certificate) session.getPeerCertificates()[0])
                    .contains(name);
        } catch (SSLPeerUnverifiedException _) {
            return false;
        }
    }
}
