package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.redis.Database;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.redis.Refusals;
import io.kvcluster.node.redis.Reply;
import io.kvcluster.node.redis.ReplyException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One FLUSHDB or FLUSHALL.
 *
 * <p><b>Must</b>: the reply follows the last delete, even with ASYNC, and no delete starts after the client has left. A flush
 * in the background would delete later writes.
 */
final class Flush {
    private final Scheduler loop;
    private final Client client;
    private final Listings listings;
    private final Submitter submitter;
    private final Runnable flushedAll;
    private boolean deleted;

    private Flush(RespServices services, Scheduler loop, Client client) {
        Submitter submitter = new Submitter(services, loop, loop::hasClientLeft);
        this.loop = loop;
        this.client = client;
        this.listings = new Listings(services, submitter, loop);
        this.submitter = submitter;
        this.flushedAll = services.flushedAll();
    }

    /** @throws ReplyException if the flush is not allowed */
    static Step.Action of(RespServices services, Scheduler loop, Client client, Invocation call) {
        if (call.size() > 2 || (call.size() == 2 && !Set.of("sync", "async").contains(call.word(1)))) {
            throw ReplyException.syntax();
        }
        boolean all = call.command().name().equals("flushall");
        byte[] prefix = all ? new byte[0] : client.database().withPrefix(new byte[0]);
        if (prefix.length == 0 && !services.settings().allowFlushAll()) {
            throw new ReplyException(
                    "ERR " + (all ? "FLUSHALL" : "FLUSHDB in database 0")
                            + " would also delete the keys of all gRPC and HTTP clients; use FLUSHDB in one of the databases 1 to 15, or set spec.resp.allowFlushAll",
                    Refusals.Cause.ALLOW_FLUSH_ALL);
        }
        Errors.check(client.access().checkFlush(prefix));
        Errors.check(services.cluster().writeRestriction(prefix));
        return (_, done) -> new Flush(services, loop, client).start(all ? null : client.database(), done);
    }

    private void start(@Nullable Database database, Consumer<Response> done) {
        listings.visitAll(client, database, this::delete, failure -> {
            if (failure != null) {
                done.accept(Errors.encode(deleted ? Errors.partlyApplied(failure) : failure));
                return;
            }
            if (database == null) {
                flushedAll.run();
            }
            done.accept(client.encode(Reply.OK));
        });
    }

    private void delete(List<Key> keys, Consumer<@Nullable Outcome> done) {
        Parallel.run(keys.size(), Parallel.WIDE, (i, ended) -> delete(keys.get(i), ended), done);
    }

    private void delete(Key key, Consumer<@Nullable Outcome> done) {
        if (loop.hasClientLeft()) {
            done.accept(Listings.CLOSED);
            return;
        }
        submitter.delete(client, key, true, failure -> {
            deleted |= failure == null;
            done.accept(failure);
        });
    }
}
