package io.kvcluster.e2e.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvcluster.security.Credentials;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A Redis client that shows the exact type of each reply, and never resends. Each character stands for one byte. */
public final class RespClient implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(20);

    /** @param text null for a null reply and for an aggregate */
    public record Reply(char type, @Nullable String text, List<Reply> items) {
        public boolean isError() {
            return type == '-';
        }

        @Override
        public String toString() {
            return type + (text == null ? items.toString() : text);
        }
    }

    private final int timeoutMillis;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    public RespClient(InetSocketAddress address) throws IOException {
        this(address, Optional.empty());
    }

    /** @param credentials for TLS and a login */
    public RespClient(InetSocketAddress address, Optional<Credentials> credentials) throws IOException {
        this(address, credentials, DEFAULT_TIMEOUT);
    }

    /** @param timeout the longest wait for a reply */
    public RespClient(InetSocketAddress address, Optional<Credentials> credentials, Duration timeout)
            throws IOException {
        timeoutMillis = Math.toIntExact(timeout.toMillis());
        socket = credentials.isEmpty()
                ? new Socket()
                : ClientTls.context(credentials.get()).getSocketFactory().createSocket();
        try {
            if (socket instanceof SSLSocket tls) {
                tls.setSSLParameters(ClientTls.parameters(credentials.orElseThrow()));
            }
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(timeoutMillis);
            socket.connect(address, 2_000);
            in = new BufferedInputStream(socket.getInputStream(), 512);
            out = socket.getOutputStream();
            if (credentials.isPresent()
                    && call("AUTH", credentials.get().token().orElseThrow().reveal())
                            .isError()) {
                throw new IOException("the login failed");
            }
        } catch (IOException failed) {
            socket.close();
            throw failed;
        }
    }

    public Reply call(String... command) throws IOException {
        return pipeline(List.of(List.of(command))).getFirst();
    }

    public List<Reply> pipeline(List<List<String>> commands) throws IOException {
        send(commands);
        List<Reply> replies = new ArrayList<>();
        while (replies.size() < commands.size()) {
            replies.add(read());
        }
        return replies;
    }

    public void send(List<List<String>> commands) throws IOException {
        StringBuilder bytes = new StringBuilder();
        for (List<String> command : commands) {
            bytes.append('*').append(command.size()).append("\r\n");
            command.forEach(argument -> bytes.append('$')
                    .append(argument.length())
                    .append("\r\n")
                    .append(argument)
                    .append("\r\n"));
        }
        out.write(bytes.toString().getBytes(ISO_8859_1));
    }

    private Reply read() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server closed the connection");
            }
            line.append((char) next);
        }
        char type = line.charAt(0);
        String text = line.substring(1, line.length() - 1);
        if (type == '_' || (text.equals("-1") && type != ':')) {
            return new Reply(type, null, List.of());
        }
        if (type == '$') {
            text = new String(in.readNBytes(Integer.parseInt(text)), ISO_8859_1);
            in.skipNBytes(2);
        }
        if ("*~%".indexOf(type) < 0) {
            return new Reply(type, text, List.of());
        }
        List<Reply> items = new ArrayList<>();
        while (items.size() < Integer.parseInt(text) * (type == '%' ? 2 : 1)) {
            items.add(read());
        }
        return new Reply(type, items.isEmpty() ? "" : null, items);
    }

    /** Whether the server has ended this idle connection. Takes a millisecond. */
    public boolean hasEnded() {
        try {
            socket.setSoTimeout(1);
            try {
                return in.read() < 0;
            } finally {
                socket.setSoTimeout(timeoutMillis);
            }
        } catch (IOException failure) {
            return !(failure instanceof SocketTimeoutException);
        }
    }

    @Override
    public void close() {
        try (socket) {
            if (!socket.isClosed()) {
                // A TLS socket reads before it closes, and would wait for a silent peer for another timeout.
                socket.setSoTimeout(1);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
