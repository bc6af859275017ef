package io.kvcluster.node.rpc.resp;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ValueType;
import io.kvcluster.node.redis.Database;
import io.kvcluster.node.redis.Glob;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.redis.ScanOptions;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.proto.redis.RespLookup.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the keys of a database. Each page has its own deadline and its own authorization. */
final class Listings {
    private static final int KEY_BYTES = 48;

    /** Applications pass the keys of a SCAN reply to one DEL, which must fit a transaction. */
    private static final int SCAN_KEYS = Limits.TXN_KEYS;

    static final Outcome.NotApplied CLOSED =
            new Outcome.NotApplied(Reason.PEER_LOST, true, "the client has disconnected");

    private final RespServices services;
    private final Submitter submitter;
    private final Scheduler loop;

    Listings(RespServices services, Submitter submitter, Scheduler loop) {
        this.services = services;
        this.submitter = submitter;
        this.loop = loop;
    }

    /**
     * @param database null for all
     * @param type null for all
     */
    private record Search(
            Client client,
            @Nullable Database database,
            Glob glob,
            @Nullable ValueType type) {
        byte[] prefix() {
            return database == null ? glob.literalPrefix() : database.withPrefix(glob.literalPrefix());
        }

        boolean matches(Key key) {
            return database == null || database.matches(key, glob);
        }

        /** <b>Must</b>: database 0 seeks past the others, which can be far larger. */
        Key skipOthers(Key position) {
            Database other = Database.containing(position);
            return database == null || other.equals(database) ? position : other.lastKey();
        }
    }

    private void findPage(
            Search search,
            Optional<Key> after,
            int limit,
            BiConsumer<List<Key>, Optional<Key>> then,
            Consumer<Outcome> failed) {
        if (search.prefix().length > Limits.KEY_BYTES) {
            then.accept(List.of(), Optional.empty());
            return;
        }
        KeyFinder.Query query =
                new KeyFinder.Query(search.prefix(), after, limit, services.newDeadline(), search.type());
        submitter.find(search.client(), query, result -> {
            switch (result) {
                case KeyFinder.Result.Page page ->
                    then.accept(
                            page.keys().stream().filter(search::matches).toList(),
                            page.next().map(search::skipOthers));
                case KeyFinder.Result.Refused refused -> failed.accept(refused.error());
            }
        });
    }

    /** Visits the keys of the client's database that match the pattern. */
    void visitAll(
            Client client,
            byte[] pattern,
            BiConsumer<List<Key>, Consumer<@Nullable Outcome>> visit,
            Consumer<@Nullable Outcome> done) {
        visitAll(new Search(client, client.database(), new Glob(pattern), null), Optional.empty(), visit, done);
    }

    /** @param database null for all */
    void visitAll(
            Client client,
            @Nullable Database database,
            BiConsumer<List<Key>, Consumer<@Nullable Outcome>> visit,
            Consumer<@Nullable Outcome> done) {
        visitAll(new Search(client, database, Glob.ALL, null), Optional.empty(), visit, done);
    }

    /** @param visit calls its second argument with null to continue, or with a failure */
    private void visitAll(
            Search search,
            Optional<Key> after,
            BiConsumer<List<Key>, Consumer<@Nullable Outcome>> visit,
            Consumer<@Nullable Outcome> done) {
        findPage(
                search,
                after,
                Limits.KEYS_PER_PAGE,
                (keys, next) -> visit.accept(keys, failure -> {
                    if (failure != null || next.isEmpty()) {
                        done.accept(failure);
                    } else if (loop.isClosed()) {
                        done.accept(CLOSED);
                    } else {
                        visitAll(search, next, visit, done);
                    }
                }),
                done::accept);
    }

    /** <b>Must</b>: a cursor that is unknown, or belongs to another query, restarts the scan. No key may be skipped. */
    Step.Action scan(Client client, Invocation call) {
        long cursor = ScanOptions.cursor(call.argument(1));
        ScanOptions options = ScanOptions.of(call, 2);
        ValueType type = Stream.of(ValueType.values())
                .filter(each -> each.text().equals(options.type()))
                .findFirst()
                .orElse(null);
        if (type == null && !options.type().isEmpty()) {
            return (_, done) -> done.accept(client.encode(Reply.array(Reply.of("0"), Reply.array())));
        }
        Search search = new Search(client, client.database(), new Glob(options.pattern()), type);
        byte[] query = Hashing.murmur3_128()
                .newHasher()
                .putInt(client.database().number())
                .putInt(options.type().hashCode())
                .putBytes(options.pattern())
                .hash()
                .asBytes();
        return (_, done) -> findPosition(
                cursor,
                query,
                after -> findPage(
                        search,
                        after,
                        SCAN_KEYS,
                        (keys, next) -> done.accept(client.encode(Reply.array(
                                Reply.of(next.map(key -> newCursor(query, key)).orElse("0")), names(client, keys)))),
                        failure -> done.accept(Errors.encode(failure))));
    }

    private void findPosition(long cursor, byte[] query, Consumer<Optional<Key>> then) {
        if (cursor == 0) {
            then.accept(Optional.empty());
            return;
        }
        services.lookups().find(Table.CURSORS, Long.toString(cursor), entry -> {
            Optional<Key> position = entry.filter(bytes -> Errors.startsWith(bytes, query))
                    .map(bytes -> Key.of(Arrays.copyOfRange(bytes, query.length, bytes.length)));
            loop.post(() -> then.accept(position));
        });
    }

    private String newCursor(byte[] query, Key position) {
        String cursor = Long.toString(services.identifiers().newNumber());
        services.lookups().put(Table.CURSORS, cursor, Bytes.concat(query, position.bytes()));
        return cursor;
    }

    private static Reply names(Client client, List<Key> keys) {
        return Reply.many(
                Reply.Shape.ARRAY, keys.size(), i -> Reply.of(client.database().name(keys.get(i))));
    }

    Step.Action keys(Client client, Invocation call) {
        Search search = new Search(client, client.database(), new Glob(call.argument(1)), null);
        return (memory, done) -> {
            List<Key> found = new ArrayList<>();
            long[] bytes = {0};
            visitAll(
                    search,
                    Optional.empty(),
                    (keys, next) -> {
                        long added = keys.stream()
                                .mapToLong(key -> KEY_BYTES + key.bytes().length)
                                .sum();
                        found.addAll(keys);
                        bytes[0] += added;
                        if (bytes[0] > KeyRequests.COLLECTED_BYTES) {
                            next.accept(new Outcome.NotApplied(
                                    Reason.BATCH_TOO_LARGE,
                                    false,
                                    "the matching keys take more than the limit of " + KeyRequests.COLLECTED_BYTES
                                            + " bytes; use SCAN"));
                        } else {
                            next.accept(memory.tryExtend(2 * added) ? null : ResponseMemory.FULL);
                        }
                    },
                    failure -> done.accept(
                            failure == null ? client.encode(names(client, found)) : Errors.encode(failure)));
        };
    }

    Step.Action size(Client client) {
        return (_, done) -> {
            long[] count = {0};
            visitAll(
                    client,
                    client.database(),
                    (keys, next) -> {
                        count[0] += keys.size();
                        next.accept(null);
                    },
                    failure ->
                            done.accept(failure == null ? client.encode(Reply.of(count[0])) : Errors.encode(failure)));
        };
    }
}
