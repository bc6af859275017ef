package io.kvcluster.client.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvcluster.client.NetworkErrors;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.Pem;
import io.kvcluster.security.TlsManagers;
import java.io.Closeable;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.ClientSetInfoConfig;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;

/** One database of a Redis server. <b>Must</b>: only commands that read are sent. Not thread-safe. */
public final class RedisServer implements Closeable {
    private static final int DEFAULT_PORT = 6379;
    private static final int TIMEOUT_MILLIS = 10_000;

    /** {@code URI} would reject the underscore that container names often have. */
    private static final Pattern URL = Pattern.compile(
            "(?i:(?:redis|valkey)(?<tls>s)?)://(?:(?<login>(?:[^/%@]|%\\p{XDigit}{2})*+)@)?(?<host>[\\w.-]+|\\[[\\w:.%]+])(?::(?<port>\\d{1,5})?)?(?:/(?<database>[0-9]|1[0-5])?)?");

    private final Connection connection;
    private final String name;
    private final int database;
    private int unanswered;

    private RedisServer(Connection connection, String name, int database) {
        this.connection = connection;
        this.name = name;
        this.database = database;
    }

    /** Includes misspelled ones, because the error about a missing file would show their password. */
    public static boolean isUrl(String text) {
        return text.matches("(?is)(redis|valkey)[\\w+-]*:/.*");
    }

    /**
     * @param password for a URL without one; null for none
     * @param ca a PEM file with the server's CAs; null for those of the JVM
     * @throws IOException if the URL is invalid, or the server is unreachable or part of a Redis Cluster
     */
    public static RedisServer connect(String url, @Nullable String password, @Nullable Path ca) throws IOException {
        Matcher parts = parse(url);
        boolean tls = parts.group("tls") != null;
        int database = parts.group("database") == null ? 0 : Integer.parseInt(parts.group("database"));
        HostAndPort address = new HostAndPort(parts.group("host"), port(parts));
        String name = (tls ? "rediss://" : "redis://") + address + "/" + database;
        List<String> login = Stream.of(
                        Objects.requireNonNullElse(parts.group("login"), "").split(":", 2))
                .map(part -> URLDecoder.decode(part.replace("+", "%2B"), UTF_8))
                .toList();
        // As in redis-cli, a single word is the password, unless there is another one.
        boolean hasUser = !login.getFirst().isEmpty() && (login.size() == 2 || password != null);
        boolean hasPassword =
                login.size() == 2 || (!hasUser && !login.getFirst().isEmpty());
        DefaultJedisClientConfig.Builder config = DefaultJedisClientConfig.builder()
                .serverDefaultProtocol()
                .clientSetInfoConfig(ClientSetInfoConfig.DISABLED)
                .timeoutMillis(TIMEOUT_MILLIS)
                .user(hasUser ? login.getFirst() : null)
                .password(hasPassword ? login.getLast() : password)
                .database(database);
        if (tls) {
            useTls(config, ca);
        }
        try {
            RedisServer server = new RedisServer(new Connection(address, config.build()), name, database);
            // Must: SCAN covers only one shard.
            if (server.isClusterNode()) {
                server.close();
                throw new IOException(
                        name + " is part of a Redis Cluster, but kv import reads only a standalone server");
            }
            return server;
        } catch (JedisException failed) {
            throw new IOException(failure(name, failed).getMessage() + advice(tls, failed), failed);
        }
    }

    private static String advice(boolean tls, JedisException failed) {
        if (String.valueOf(failed.getMessage()).matches("(?s).*(AUTH|WRONGPASS).*")) {
            return "\nThe password comes from the URL, or from REDISCLI_AUTH.";
        }
        return tls ? "\nIf the server does not use TLS, change rediss:// to redis://." : "";
    }

    /** The message omits the URL, which can contain a password. */
    static Matcher parse(String url) throws IOException {
        Matcher parts = URL.matcher(url);
        if (parts.matches() && port(parts) <= 65_535) {
            return parts;
        }
        throw new IOException(
                "the Redis URL is invalid; it must be redis://[[USER:]PASSWORD@]HOST[:PORT][/N] or the same with rediss://, with a database N from 0 to 15; in a password, write @ as %40, / as %2F and % as %25");
    }

    private static int port(Matcher url) {
        return url.group("port") == null ? DEFAULT_PORT : Integer.parseInt(url.group("port"));
    }

    /** A user that may only read cannot send INFO, but its server has HELLO. */
    private boolean isClusterNode() throws IOException {
        Optional<String> info = info("cluster");
        if (info.isPresent()) {
            return info.get().contains("cluster_enabled:1");
        }
        List<?> hello = call(List.class, Protocol.Command.HELLO, "2");
        return hello.stream()
                .anyMatch(each -> each instanceof byte[] word && new String(word, UTF_8).equals("cluster"));
    }

    @SuppressWarnings("deprecation") // The replacement accepts only key stores, and no PEM files.
    private static void useTls(DefaultJedisClientConfig.Builder config, @Nullable Path ca) throws IOException {
        SSLParameters parameters = new SSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        config.ssl(true).sslParameters(parameters);
        if (ca != null) {
            try {
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(
                        null,
                        new TrustManager[] {
                            TlsManagers.trustManager(Pem.certificates(ca.toString(), Files.readString(ca)))
                        },
                        null);
                config.sslSocketFactory(context.getSocketFactory());
            } catch (GeneralSecurityException | InvalidSecurityFileException invalid) {
                throw new IOException("--redis-ca: " + invalid.getMessage(), invalid);
            }
        }
    }

    private static IOException failure(String name, JedisException cause) {
        String message = String.valueOf(cause.getMessage());
        String advice = message.startsWith("NOPERM") ? "\nThe user needs the ACL rules ~* +@read +@connection." : "";
        if (message.startsWith("Unknown reply")) {
            message = "that port does not speak the Redis protocol";
        } else if (cause instanceof JedisConnectionException) {
            message = NetworkErrors.describe(cause);
        }
        return new IOException("cannot read " + name + ": " + message + advice, cause);
    }

    /** The URL without credentials. */
    public String name() {
        return name;
    }

    public int database() {
        return database;
    }

    /** Adds a command to the pipeline. */
    void send(Protocol.Command command, byte[]... arguments) throws IOException {
        try {
            connection.sendCommand(command, arguments);
            unanswered++;
        } catch (JedisException failed) {
            throw failure(name, failed);
        }
    }

    /** Returns the replies of the pipeline. An error reply is an exception in the list. */
    List<Object> replies() throws IOException {
        try {
            return connection.getMany(unanswered);
        } catch (JedisException failed) {
            throw failure(name, failed);
        } finally {
            unanswered = 0;
        }
    }

    /** @throws IOException if the reply is an error */
    <T> T expect(Object reply, Class<T> type) throws IOException {
        if (reply instanceof JedisException error) {
            throw failure(name, error);
        }
        return type.cast(reply);
    }

    <T> T call(Class<T> type, Protocol.Command command, String... arguments) throws IOException {
        send(
                command,
                Stream.of(arguments).map(argument -> argument.getBytes(UTF_8)).toArray(byte[][]::new));
        return expect(replies().getFirst(), type);
    }

    /** Empty if the user lacks the permission. */
    Optional<String> info(String section) throws IOException {
        send(Protocol.Command.INFO, section.getBytes(UTF_8));
        Object reply = replies().getFirst();
        return isError(reply, "NOPERM")
                ? Optional.empty()
                : Optional.of(new String(expect(reply, byte[].class), UTF_8));
    }

    static boolean isError(Object reply, String prefix) {
        return reply instanceof JedisException error
                && String.valueOf(error.getMessage()).startsWith(prefix);
    }

    @Override
    public void close() {
        connection.close();
    }
}
