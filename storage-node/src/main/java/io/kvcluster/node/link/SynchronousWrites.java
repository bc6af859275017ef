package io.kvcluster.node.link;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.coordinator.SynchronousLink;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.proto.link.ImportedRecord;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends each synchronous write to the other cluster as soon as it has succeeded in this one. Thread-safe. */
final class SynchronousWrites implements SynchronousLink {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final LinkServices services;
    private final LinkConnection connection;
    private final LinkCalls calls;
    private final ByteBudget waiting;

    SynchronousWrites(LinkServices services, LinkConnection connection, LinkCalls calls) {
        this.services = services;
        this.connection = connection;
        this.calls = calls;
        this.waiting = new ByteBudget(
                services.node().memory().account(MemoryUse.LINK),
                services.settings().memoryBytes());
    }

    long memoryBytes() {
        return waiting.used();
    }

    /** <b>Must</b>: an old primary grants no locks. Its fencing tokens could exceed those of the new primary. */
    @Override
    public Outcome.@Nullable NotApplied primaryRefusal(Ring ring, boolean strong) {
        // Read first, because the ledger is updated before the handshake ends.
        boolean attempted = connection.hasAttempted();
        if (services.ledger().isPromoted(ring)) {
            return new Outcome.NotApplied(
                    Reason.READ_ONLY,
                    false,
                    "cluster " + ring.cluster()
                            + " refuses writes and strong reads, because its secondary was promoted; use that cluster, or run kv unlink here");
        }
        return strong && !attempted && ring.link().isBound()
                ? new Outcome.NotApplied(
                        Reason.STARTING, true, "the node is checking whether the secondary was promoted")
                : null;
    }

    @Override
    public boolean mayLackOwnWrites(Ring ring) {
        return connection.awaitsMarks(ring)
                || services.ledger().isRolledBack(ring)
                || ring.link().isRecopying();
    }

    /** <b>Must</b>: a synchronous write never becomes asynchronous, even without a link. Callers rely on losing none. */
    @Override
    public Outcome.@Nullable NotApplied refusal(Ring ring) {
        if (!ring.link().exists()) {
            return new Outcome.NotApplied(
                    Reason.LINK_DOWN,
                    false,
                    "replication is sync, which requires a link, but cluster " + ring.cluster()
                            + " has none; use async, or set spec.link");
        }
        LinkConnection.State state = connection.state(ring);
        if (!state.isConnected() || state.remote().getLoading()) {
            String cause = state.isConnected()
                    ? "the secondary has not completed its initial copy"
                    : state.verdict().message();
            return new Outcome.NotApplied(
                    Reason.LINK_DOWN,
                    true,
                    "the synchronous write was not applied, because the link is unavailable: " + cause);
        }
        return waiting.hasRoom()
                ? null
                : new Outcome.NotApplied(
                        Reason.OVERLOADED,
                        true,
                        "too many synchronous writes are waiting for the linked cluster; retry with backoff");
    }

    @Override
    public void replicate(
            Key key, KeyRecord record, Loop loop, long deadlineNanos, Consumer<Outcome.@Nullable Unknown> done) {
        ImportedRecord exported = LinkCalls.export(key, record);
        long bytes = LinkSettings.bytesOf(exported);
        waiting.forceReserve(bytes);
        send(exported, loop, deadlineNanos, "the local write took until the deadline", failure -> {
            waiting.release(bytes);
            done.accept(failure);
        });
    }

    private void send(
            ImportedRecord record,
            Loop loop,
            long deadlineNanos,
            String lastCause,
            Consumer<Outcome.@Nullable Unknown> done) {
        Ring ring = services.ring();
        long leftNanos = deadlineNanos - services.nanos();
        if (leftNanos <= 0) {
            done.accept(unknown(Reason.TIMEOUT, lastCause));
        } else if (ring == null || !calls.isConnected(ring, ring.link().id())) {
            done.accept(unknown(Reason.PEER_LOST, "the link went down"));
        } else {
            calls.sendRecords(ring, List.of(record), leftNanos, loop, result -> {
                if (result.failed().isEmpty()) {
                    done.accept(null);
                } else {
                    loop.schedule(
                            Math.clamp(deadlineNanos - services.nanos(), 0, RETRY_NANOS),
                            () -> send(record, loop, deadlineNanos, result.cause(), done));
                }
            });
        }
    }

    private static Outcome.Unknown unknown(Reason reason, String cause) {
        return new Outcome.Unknown(
                reason,
                "the write was applied in this cluster, but the linked cluster has not confirmed it (" + cause
                        + "); a failover may lose it");
    }
}
