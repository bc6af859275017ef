package io.kvcluster.client.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.kvcluster.client.ValueType;
import io.kvcluster.client.records.Entry;
import io.kvcluster.client.records.RecordSource;
import io.kvcluster.client.records.RedisDatabases;
import io.kvcluster.client.records.RedisValues;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Protocol.Command;

/** One pass over the keys of a Redis database, with the prefix of the database that receives them. */
public final class RedisRecords implements RecordSource {
    /** Receives each key that kvcluster cannot store. */
    public interface Unsupported {
        /** @param cause the same text for all keys with this problem */
        void add(ByteString key, String cause);
    }

    private static final int VALUE_BYTES = 1 << 20;

    /** A node stores no later time. */
    private static final Instant LATEST_EXPIRY = Instant.ofEpochMilli((1L << 47) - 1);

    private static final String TOO_LARGE = "a value of more than 1 MiB";

    /** Redis's memory for the values of one pipeline. No value that fits takes more, so a larger one is not fetched. */
    private static final long FETCHED_BYTES = 48 << 20;

    private record Candidate(byte[] key, ValueType type, long memoryBytes) {}

    private final RedisServer server;
    private final Unsupported unsupported;
    private final int target;
    private final Deque<Candidate> candidates = new ArrayDeque<>();
    private final Deque<Entry> fetched = new ArrayDeque<>();
    private final long totalKeys;
    private @Nullable String cursor = "0";
    private volatile double fraction;
    private boolean fieldsCanExpire = true;
    private boolean usesTransactions = true;
    private long scanned;
    private long returned;

    public RedisRecords(RedisServer server, int target, Unsupported unsupported) throws IOException {
        this.server = server;
        this.unsupported = unsupported;
        this.target = target;
        this.totalKeys = server.call(Long.class, Command.DBSIZE);
    }

    /** The part of the keys that was scanned. Thread-safe. */
    public double fraction() {
        return fraction;
    }

    @Override
    public Optional<Entry> next() throws IOException {
        while (fetched.isEmpty()) {
            if (!candidates.isEmpty()) {
                fetch();
            } else if (cursor != null) {
                scan(cursor);
            } else {
                return Optional.empty();
            }
        }
        returned++;
        return Optional.of(fetched.removeFirst());
    }

    private void scan(String from) throws IOException {
        List<?> page = server.call(List.class, Command.SCAN, from, "COUNT", "200");
        String next = new String((byte[]) page.getFirst(), UTF_8);
        cursor = next.equals("0") ? null : next;
        List<byte[]> keys = strings(page.getLast());
        for (byte[] key : keys) {
            server.send(Command.TYPE, key);
            server.send(Command.MEMORY, "USAGE".getBytes(UTF_8), key);
        }
        Iterator<Object> replies = server.replies().iterator();
        for (byte[] key : keys) {
            String typeName = new String(server.expect(replies.next(), byte[].class), UTF_8);
            // Some providers disable MEMORY.
            long memoryBytes = replies.next() instanceof Long bytes ? bytes : VALUE_BYTES;
            Optional<ValueType> type = ValueType.named(typeName);
            if (typeName.equals("none")) {
                continue;
            }
            Optional<String> problem = type.isEmpty()
                    ? Optional.of("the type " + typeName)
                    : memoryBytes > FETCHED_BYTES ? Optional.of(TOO_LARGE) : keyProblem(key);
            problem.ifPresentOrElse(
                    cause -> unsupported.add(ByteString.copyFrom(key), cause),
                    () -> candidates.add(new Candidate(key, type.orElseThrow(), memoryBytes)));
        }
        scanned += keys.size();
        fraction = Math.min(1, scanned / Math.max(1.0, totalKeys));
    }

    private Optional<String> keyProblem(byte[] key) {
        ByteString prefix = RedisDatabases.prefix(target);
        if (prefix.size() + key.length > RedisDatabases.MAX_KEY_BYTES) {
            return Optional.of("a name of more than " + (RedisDatabases.MAX_KEY_BYTES - prefix.size()) + " bytes");
        }
        return target == 0 && RedisDatabases.isReservedInDatabaseZero(ByteString.copyFrom(key))
                ? Optional.of("a name with the reserved prefix of another database")
                : Optional.empty();
    }

    private void fetch() throws IOException {
        List<Candidate> batch = new ArrayList<>();
        for (long bytes = 0;
                bytes < FETCHED_BYTES && !candidates.isEmpty();
                bytes += batch.getLast().memoryBytes()) {
            batch.add(candidates.removeFirst());
        }
        removeExpiringFields(batch);
        // Before the request, so that no key lives longer than in Redis.
        Instant now = Instant.now();
        List<Object> results = readValuesAndTtls(batch);
        for (int i = 0; i < batch.size(); i++) {
            long ttlMillis = server.expect(results.get(2 * i + 1), Long.class);
            if (ttlMillis >= -1 && results.get(2 * i) != null) {
                add(
                        batch.get(i),
                        server.expect(results.get(2 * i), Object.class),
                        ttlMillis < 0
                                ? Optional.empty()
                                : Optional.of(Comparators.min(now.plusMillis(ttlMillis), LATEST_EXPIRY)));
            }
        }
    }

    /** <b>Must</b> precede the read of the values. A field that expires in between would otherwise be copied without its TTL. */
    private void removeExpiringFields(List<Candidate> batch) throws IOException {
        List<Candidate> hashes = batch.stream()
                .filter(each -> fieldsCanExpire && each.type() == ValueType.HASH)
                .toList();
        for (Candidate hash : hashes) {
            server.send(Command.HKEYS, hash.key());
        }
        Iterator<Object> names = server.replies().iterator();
        for (Candidate hash : hashes) {
            // The empty name keeps the command valid for a hash that is gone.
            List<byte[]> fields = Lists.asList(
                    new byte[0],
                    strings(server.expect(names.next(), List.class)).toArray(byte[][]::new));
            Stream<byte[]> head = Stream.of(
                    hash.key(),
                    "FIELDS".getBytes(UTF_8),
                    Integer.toString(fields.size()).getBytes(UTF_8));
            server.send(Command.HPTTL, Stream.concat(head, fields.stream()).toArray(byte[][]::new));
        }
        Iterator<Object> replies = server.replies().iterator();
        for (Candidate hash : hashes) {
            Object reply = replies.next();
            fieldsCanExpire &= !RedisServer.isError(reply, "ERR unknown command");
            List<?> ttls = fieldsCanExpire ? server.expect(reply, List.class) : List.of();
            if (ttls.stream().anyMatch(ttl -> (Long) ttl >= 0)) {
                unsupported.add(ByteString.copyFrom(hash.key()), "hash fields with their own TTL");
                batch.remove(hash);
            }
        }
    }

    /** Reads each value with its TTL in a transaction, unless the server is out of memory or the user may only read. */
    private List<Object> readValuesAndTtls(List<Candidate> batch) throws IOException {
        for (Candidate next : batch) {
            if (usesTransactions) {
                server.send(Command.MULTI);
            }
            server.send(
                    switch (next.type()) {
                        case STRING -> Command.GET;
                        case HASH -> Command.HGETALL;
                        case SET -> Command.SMEMBERS;
                    },
                    next.key());
            server.send(Command.PTTL, next.key());
            if (usesTransactions) {
                server.send(Command.EXEC);
            }
        }
        List<Object> replies = server.replies();
        if (!usesTransactions) {
            return replies;
        }
        List<Object> results = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            if (!(replies.get(4 * i + 3) instanceof List<?> pair)) {
                usesTransactions = false;
                return readValuesAndTtls(batch);
            }
            results.addAll(pair);
        }
        return results;
    }

    private void add(Candidate candidate, Object value, Optional<Instant> expiresAt) {
        ByteString key = ByteString.copyFrom(candidate.key());
        long storedBytes = value instanceof byte[] string
                ? string.length
                : strings(value).stream()
                        .mapToLong(CodedOutputStream::computeByteArraySizeNoTag)
                        .sum();
        if (storedBytes > VALUE_BYTES) {
            unsupported.add(key, TOO_LARGE);
        } else {
            ByteString text = value instanceof byte[] string
                    ? ByteString.copyFrom(string)
                    : RedisValues.json(strings(value), candidate.type());
            fetched.add(new Entry(RedisDatabases.key(target, key), text, expiresAt, List.of()).as(candidate.type()));
        }
    }

    private static List<byte[]> strings(Object array) {
        return ((List<?>) array).stream().map(byte[].class::cast).toList();
    }

    @Override
    public long line() {
        return returned;
    }

    @Override
    public String form() {
        return server.url().toString();
    }

    /** Leaves the server open for another pass. */
    @Override
    public void close() {}
}
