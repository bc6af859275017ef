package io.kvcluster.client;

import com.google.protobuf.ByteString;
import io.kvcluster.proto.kv.BatchRequest;
import io.kvcluster.proto.kv.BatchResponse;
import io.kvcluster.proto.kv.BatchResult;
import io.kvcluster.proto.kv.KvServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes a batch. The operations are independent, so they are grouped by destination node, split to fit the server's
 * limits, and sent in parallel.
 *
 * <p>Execution proceeds in rounds. Each operation follows the same retry rules as a single operation. Operations on the
 * same key go in separate rounds, each after the previous one has completed.
 */
final class BatchInFlight {
    /** The server's limits for one request. Larger groups are split. */
    private static final int MAX_OPERATIONS = 1000;

    private static final long MAX_BYTES = 4_000_000;

    private final ClientContext engine;
    private final List<BatchItem> items;
    private final RequestOptions options;
    private final long deadline;
    private final String traceparent = CallerTrace.traceparent();
    private final AtomicReferenceArray<@Nullable BatchOutcome> outcomes;
    private final CompletableFuture<List<BatchOutcome>> result = new CompletableFuture<>();
    private final Set<Node> tried = new HashSet<>(); // accessed only between rounds
    private int round;

    private record FailedItem(int index, CallFailure failure, Node node) {}

    BatchInFlight(ClientContext engine, List<BatchItem> items, RequestOptions options) {
        this.engine = engine;
        this.items = List.copyOf(items);
        this.options = options;
        this.deadline = engine.nanoTime() + options.timeout().toNanos();
        this.outcomes = new AtomicReferenceArray<>(items.size());
    }

    CompletableFuture<List<BatchOutcome>> start() {
        List<Integer> all = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            all.add(i);
        }
        sendRound(all);
        return result;
    }

    private void sendRound(List<Integer> pending) {
        if (pending.isEmpty()) {
            finish();
            return;
        }
        round++;
        List<Integer> waiting = new ArrayList<>();
        List<Group> groups = groupByNode(pending, waiting);
        AtomicReferenceArray<List<FailedItem>> failures = new AtomicReferenceArray<>(groups.size());
        AtomicInteger running = new AtomicInteger(groups.size());
        for (int g = 0; g < groups.size(); g++) {
            int slot = g;
            groups.get(g).send(list -> {
                failures.set(slot, list);
                if (running.decrementAndGet() == 0) {
                    List<FailedItem> all = new ArrayList<>();
                    for (int i = 0; i < failures.length(); i++) {
                        all.addAll(failures.get(i));
                    }
                    nextRound(all, waiting);
                }
            });
        }
    }

    private void nextRound(List<FailedItem> failures, List<Integer> waiting) {
        long backoffNanos = engine.backoffNanos(Duration.ofMillis(10), Duration.ofMillis(500), round);
        // As with single writes, a retry too close to the deadline risks an unknown outcome.
        long minRemainingNanos =
                Math.min(Duration.ofSeconds(1).toNanos(), options.timeout().toNanos() / 3);
        boolean hasTime = deadline - engine.nanoTime() - backoffNanos > minRemainingNanos;
        if (round % 8 == 0) {
            tried.clear();
        }
        List<Integer> retries = new ArrayList<>(waiting);
        for (FailedItem miss : failures) {
            CallFailure failure = miss.failure();
            if (failure.nodeSuspect()) {
                miss.node().markSuspect();
                engine.discovery().requestRefresh();
            }
            boolean safe = failure.nothingApplied() || items.get(miss.index()) instanceof BatchItem.Get;
            if (hasTime && safe && engine.nodes().mayRetry(failure, miss.node(), tried)) {
                byte[] key = items.get(miss.index()).key().toByteArray();
                if (failure.leader().isEmpty() || !engine.nodes().recordLeader(key, failure.leader())) {
                    tried.add(miss.node());
                }
                retries.add(miss.index());
            } else {
                outcomes.set(miss.index(), failedOutcome(miss.index(), failure));
            }
        }
        retries.sort(null);
        try {
            engine.timer()
                    .schedule(
                            () -> sendRound(retries),
                            retries.size() == waiting.size() ? 0 : backoffNanos,
                            TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException unused) {
            CallFailure closed = CallFailure.of(ClientReason.CLIENT_CLOSED, "the client was closed");
            retries.forEach(index -> outcomes.set(index, failedOutcome(index, closed)));
            finish();
        }
    }

    private BatchOutcome failedOutcome(int index, CallFailure failure) {
        return BatchOutcome.failed(items.get(index), failure);
    }

    private void finish() {
        List<BatchOutcome> all = new ArrayList<>(items.size());
        for (int i = 0; i < items.size(); i++) {
            BatchOutcome outcome = outcomes.get(i);
            all.add(outcome != null ? outcome : failedOutcome(i, CallFailure.of(ClientReason.PROTOCOL, "no result")));
        }
        result.complete(List.copyOf(all));
    }

    /** Groups operations by destination node. Later operations on the same key are added to {@code waiting}. */
    private List<Group> groupByNode(List<Integer> pending, List<Integer> waiting) {
        Set<ByteString> keys = new HashSet<>();
        Map<Node, Group> current = new LinkedHashMap<>();
        List<Group> all = new ArrayList<>();
        for (int index : pending) {
            BatchItem item = items.get(index);
            if (!keys.add(item.key())) {
                waiting.add(index);
                continue;
            }
            Node node = engine.nodes().choose(item.key().toByteArray(), tried);
            Group group = current.get(node);
            if (group == null || !group.fits(item)) {
                group = new Group(node);
                current.put(node, group);
                all.add(group);
            }
            group.add(index);
        }
        return all;
    }

    /** The operations of one Batch RPC. */
    private final class Group {
        private final Node node;
        private final List<Integer> indexes = new ArrayList<>();
        private long bytes;

        Group(Node node) {
            this.node = node;
        }

        boolean fits(BatchItem item) {
            return indexes.size() < MAX_OPERATIONS && bytes + size(item) <= MAX_BYTES;
        }

        void add(int index) {
            indexes.add(index);
            bytes += size(items.get(index));
        }

        private static long size(BatchItem item) {
            BatchItem plain = item instanceof BatchItem.If(Condition unused, BatchItem write) ? write : item;
            return item.key().size()
                    + 32L
                    + (plain instanceof BatchItem.Put put ? put.value().size() : 0);
        }

        void send(Consumer<List<FailedItem>> callback) {
            BatchRequest.Builder request = BatchRequest.newBuilder()
                    .setConsistency(options.level().wire())
                    .setReplication(options.replication().wire())
                    .setForwardToLeader(engine.nodes().forwardsToLeader())
                    .setRingEpoch(engine.nodes().topology().epoch());
            indexes.forEach(index -> request.addOperations(Messages.item(items.get(index))));
            long left = Math.max(1, deadline - engine.nanoTime());
            node.send(KvServiceGrpc.getBatchMethod(), request.build(), left, traceparent, answer -> {
                switch (answer) {
                    case UnaryCall.CallResult.Success(BatchResponse response, Node at) ->
                        callback.accept(read(response, at));
                    case UnaryCall.CallResult.Failed(CallFailure failure, Node at) ->
                        callback.accept(indexes.stream()
                                .map(index -> new FailedItem(index, failure, at))
                                .toList());
                }
            });
        }

        private List<FailedItem> read(BatchResponse response, Node at) {
            at.recordServed();
            List<FailedItem> missed = new ArrayList<>();
            for (int i = 0; i < indexes.size(); i++) {
                int index = indexes.get(i);
                BatchResult one =
                        i < response.getResultsCount() ? response.getResults(i) : BatchResult.getDefaultInstance();
                switch (one.getResultCase()) {
                    case GOT -> {
                        engine.discovery()
                                .onRingEpoch(one.getGot().getServedBy().getRingEpoch(), at);
                        outcomes.set(index, BatchOutcome.found(one.getGot()));
                    }
                    case WRITTEN -> {
                        engine.discovery()
                                .onRingEpoch(one.getWritten().getServedBy().getRingEpoch(), at);
                        outcomes.set(index, BatchOutcome.of(Messages.applied(one.getWritten())));
                    }
                    case FAILURE -> missed.add(new FailedItem(index, CallFailure.of(one.getFailure()), at));
                    case RESULT_NOT_SET ->
                        missed.add(new FailedItem(
                                index,
                                new CallFailure(
                                        ClientReason.PROTOCOL.name(), at + " sent no result", false, false, false),
                                at));
                }
            }
            return missed;
        }
    }
}
