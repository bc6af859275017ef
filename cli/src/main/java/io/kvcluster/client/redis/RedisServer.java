package io.kvcluster.client.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;
import io.kvcluster.client.NetworkErrors;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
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
    private static final int TIMEOUT_MILLIS = 10_000;

    private static final int MAX_DATABASES = 4096;

    private final Connection connection;
    private final RedisUrl url;
    private int unanswered;

    private RedisServer(Connection connection, RedisUrl url) {
        this.connection = connection;
        this.url = url;
    }

    /**
     * @param password for a URL without one; null for none
     * @throws IOException if the server is unreachable, or does not have the current state of a whole database
     */
    public static RedisServer connect(RedisUrl url, @Nullable String password, RedisTls tls) throws IOException {
        List<String> login = url.login();
        // As in redis-cli, a single word is the password, unless there is another one.
        boolean hasUser = !login.getFirst().isEmpty() && (login.size() == 2 || password != null);
        boolean hasPassword =
                login.size() == 2 || (!hasUser && !login.getFirst().isEmpty());
        DefaultJedisClientConfig.Builder config = DefaultJedisClientConfig.builder()
                .serverDefaultProtocol()
                .clientSetInfoConfig(ClientSetInfoConfig.DISABLED)
                .timeoutMillis(TIMEOUT_MILLIS)
                .user(hasUser ? login.getFirst() : null)
                .password(hasPassword ? login.getLast() : password);
        if (url.tls()) {
            tls.applyTo(config);
        } else if (!tls.equals(RedisTls.DEFAULT)) {
            throw new IllegalArgumentException(
                    "the options that start with --redis- require TLS, so the URL must start with rediss://");
        }
        Connection connection = null;
        try {
            connection = new Connection(new HostAndPort(url.host(), url.port()), config.build());
            RedisServer server = new RedisServer(connection, url);
            RedisRole.requireWholeAndCurrent(server);
            if (url.database() != 0) {
                connection.select(url.database());
            }
            return server;
        } catch (JedisException | IOException failed) {
            if (connection != null) {
                connection.forceDisconnect();
            }
            if (Throwables.getCausalChain(failed).stream()
                            .filter(JedisException.class::isInstance)
                            .findFirst()
                            .orElse(null)
                    instanceof JedisException cause) {
                throw new IOException(failure(url, cause).getMessage() + advice(url, tls, cause), failed);
            }
            throw failed;
        }
    }

    private static String advice(RedisUrl url, RedisTls tls, JedisException failed) {
        if (String.valueOf(failed.getMessage()).matches("(?s).*(AUTH|WRONGPASS).*")) {
            return "\nThe password comes from the URL, or from REDISCLI_AUTH.";
        }
        if (!(failed instanceof JedisConnectionException)
                || String.valueOf(failed.getMessage()).startsWith("Unknown reply")) {
            return "";
        }
        if (url.tls()) {
            return tls.advice(failed);
        }
        return NetworkErrors.describe(failed).equals(NetworkErrors.CLOSED)
                ? "\nIf the server uses TLS, change redis:// to rediss://."
                : "";
    }

    private static IOException failure(RedisUrl url, JedisException cause) {
        String message = String.valueOf(cause.getMessage());
        String advice = message.startsWith("NOPERM") ? "\nThe user needs the ACL rules ~* +@read +@connection." : "";
        if (message.startsWith("Unknown reply")) {
            message = "that port does not speak the Redis protocol";
        } else if (cause instanceof JedisConnectionException) {
            message = NetworkErrors.describe(cause);
        }
        return new IOException("cannot read " + url + ": " + message + advice, cause);
    }

    public RedisUrl url() {
        return url;
    }

    /** Returns the number of keys of each other database that has some. Unlike INFO, this needs no further permission. */
    public Map<Integer, Long> otherDatabases() throws IOException {
        Map<Integer, Long> keys = new TreeMap<>();
        int database = 0;
        for (; database < MAX_DATABASES && trySelect(database); database++) {
            long size = call(Long.class, Protocol.Command.DBSIZE);
            if (size > 0 && database != url.database()) {
                keys.put(database, size);
            }
        }
        if (database > 0) {
            call(Object.class, Protocol.Command.SELECT, String.valueOf(url.database()));
        }
        return keys;
    }

    private boolean trySelect(int database) throws IOException {
        send(Protocol.Command.SELECT, String.valueOf(database).getBytes(UTF_8));
        return !isError(replies().getFirst(), "");
    }

    /** Adds a command to the pipeline. */
    void send(Protocol.Command command, byte[]... arguments) throws IOException {
        try {
            connection.sendCommand(command, arguments);
            unanswered++;
        } catch (JedisException failed) {
            throw failure(url, failed);
        }
    }

    /** Returns the replies of the pipeline. An error reply is an exception in the list. */
    List<Object> replies() throws IOException {
        try {
            return connection.getMany(unanswered);
        } catch (JedisException failed) {
            throw failure(url, failed);
        } finally {
            unanswered = 0;
        }
    }

    /** @throws IOException if the reply is an error */
    <T> T expect(Object reply, Class<T> type) throws IOException {
        if (reply instanceof JedisException error) {
            throw failure(url, error);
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

    /** {@link Connection#close} would flush unsent commands, which fails if the server has closed the connection. */
    @Override
    public void close() throws IOException {
        connection.forceDisconnect();
    }
}
