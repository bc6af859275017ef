package io.kvcluster.client;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.FindKeysResponse;
import io.kvcluster.proto.kv.GetMappingRequest;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.GetNodesRequest;
import io.kvcluster.proto.kv.GetNodesResponse;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.ListKeysRequest;
import io.kvcluster.proto.kv.ListKeysResponse;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.WriteResponse;
import io.kvcluster.ring.Ring;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A client of one cluster. Any thread may use it; one is enough for a process. It connects by itself and waits for the cluster
 * within each operation's timeout. Failures on the way are outcomes, never exceptions.
 *
 * <p>Futures always complete normally, on a network thread: continuations must not block, or must move to another executor. The
 * forms without future block the calling thread; an interrupt ends the wait, not the operation.
 */
public final class KvClient implements AutoCloseable {
    private final Engine engine;
    private final Targets targets;
    private final Semaphore room;
    private final AutoCloseable network;

    private KvClient(
            KvClientConfig config,
            Function<Address, Connection> connector,
            AutoCloseable network,
            LongSupplier nanoTime) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("kv-client-timer").factory());
        Nodes nodes = new Nodes(config, connector, nanoTime);
        Discovery discovery = new Discovery(nodes, nanoTime);
        this.engine = new Engine(nodes, discovery, timer, nanoTime, new Random());
        this.targets = new Targets(nodes);
        this.room = new Semaphore(config.maxInFlight());
        this.network = network;
        discovery.start(timer);
    }

    /** Returns at once; connections are made in the background. */
    public static KvClient connect(KvClientConfig config) {
        NettyConnector connector = new NettyConnector(config.networkThreads(), config.sessions());
        return new KvClient(config, connector, connector, System::nanoTime);
    }

    /** Over channels that have no thread of their own, so without sessions. */
    static KvClient connect(KvClientConfig config, Function<Address, ManagedChannel> connector) {
        return new KvClient(
                config, address -> new Connection(connector.apply(address), null), () -> {}, System::nanoTime);
    }

    public GetOutcome get(ByteString key, RequestOptions options) {
        return await(
                getAsync(key, options),
                () -> new GetOutcome.Failed(ClientReason.INTERRUPTED.name(), "interrupted while waiting", true));
    }

    /** As {@link #get}, and also returns when the value expires. */
    public Reading read(ByteString key, RequestOptions options) {
        return await(
                readAsync(key, options),
                () -> Reading.of(
                        new GetOutcome.Failed(ClientReason.INTERRUPTED.name(), "interrupted while waiting", true)));
    }

    public CompletableFuture<Reading> readAsync(ByteString key, RequestOptions options) {
        return read(targets.ofKey(key), key, options, Reading::of, failure -> Reading.of(Messages.notRead(failure)));
    }

    /** Writes a value that expires at an exact time, for example that of a {@link Reading}. The TTL of the options is not used. */
    public CompletableFuture<WriteOutcome> putUntilAsync(
            ByteString key, ByteString value, Instant expiresAt, RequestOptions options) {
        return sendPut(key, options, epoch -> Messages.until(expiresAt, Messages.put(key, value, options, epoch)));
    }

    /** As {@link #putUntilAsync}, with a condition. */
    public CompletableFuture<ConditionalOutcome> putIfUntilAsync(
            Condition condition, ByteString key, ByteString value, Instant expiresAt, RequestOptions options) {
        RequestOptions strong = options.at(Level.STRONG);
        return sendPutIf(
                condition, key, strong, epoch -> Messages.until(expiresAt, Messages.put(key, value, strong, epoch)));
    }

    public WriteOutcome put(ByteString key, ByteString value, RequestOptions options) {
        return await(putAsync(key, value, options), KvClient::interruptedWrite);
    }

    public WriteOutcome delete(ByteString key, RequestOptions options) {
        return await(deleteAsync(key, options), KvClient::interruptedWrite);
    }

    /** Compare-and-set: writes only if the condition holds of the key. */
    public ConditionalOutcome putIf(Condition condition, ByteString key, ByteString value, RequestOptions options) {
        return await(
                putIfAsync(condition, key, value, options), () -> new ConditionalOutcome.Ended(interruptedWrite()));
    }

    /** Deletes only if the condition holds of the key. */
    public ConditionalOutcome deleteIf(Condition condition, ByteString key, RequestOptions options) {
        return await(deleteIfAsync(condition, key, options), () -> new ConditionalOutcome.Ended(interruptedWrite()));
    }

    /** Outcomes in the order of the items. Not a transaction: each item ends on its own. */
    public List<Outcome> batch(List<BatchItem> items, RequestOptions options) {
        return outcomes(conditionalBatch(items, options));
    }

    /** As {@link #batch}, and also returns the current version of each key whose {@link BatchItem.If condition} did not hold. */
    public List<BatchOutcome> conditionalBatch(List<BatchItem> items, RequestOptions options) {
        return await(
                conditionalBatchAsync(items, options),
                () -> items.stream()
                        .map(item -> BatchOutcome.of(
                                item instanceof BatchItem.Get
                                        ? new GetOutcome.Failed(
                                                ClientReason.INTERRUPTED.name(), "interrupted while waiting", true)
                                        : interruptedWrite()))
                        .toList());
    }

    public CompletableFuture<GetOutcome> getAsync(ByteString key, RequestOptions options) {
        return getAsync(targets.ofKey(key), key, options);
    }

    /** Reads from this member alone, whether or not it holds the key; with level {@code local} from its disk. */
    public CompletableFuture<GetOutcome> getFromAsync(String storeId, ByteString key, RequestOptions options) {
        Optional<Attempts.Target> member = targets.member(storeId);
        return member.isEmpty()
                ? CompletableFuture.completedFuture(new GetOutcome.Failed(
                        ClientReason.NODE_UNREACHABLE.name(), "no member has store id " + storeId, true))
                : getAsync(member.get(), key, options);
    }

    public CompletableFuture<WriteOutcome> putAsync(ByteString key, ByteString value, RequestOptions options) {
        return sendPut(key, options, epoch -> Messages.put(key, value, options, epoch));
    }

    public CompletableFuture<ConditionalOutcome> putIfAsync(
            Condition condition, ByteString key, ByteString value, RequestOptions options) {
        RequestOptions strong = options.at(Level.STRONG);
        return sendPutIf(condition, key, strong, epoch -> Messages.put(key, value, strong, epoch));
    }

    public CompletableFuture<WriteOutcome> deleteAsync(ByteString key, RequestOptions options) {
        return bounded(
                Messages::notWritten,
                () -> write(
                        KvServiceGrpc.getDeleteMethod(),
                        key,
                        options,
                        epoch -> Messages.delete(key, options, epoch),
                        outcome -> outcome,
                        Messages::notWritten));
    }

    public CompletableFuture<ConditionalOutcome> deleteIfAsync(
            Condition condition, ByteString key, RequestOptions options) {
        RequestOptions strong = options.at(Level.STRONG);
        return bounded(
                Messages::notWrittenIf,
                () -> write(
                        KvServiceGrpc.getDeleteMethod(),
                        key,
                        strong,
                        epoch -> Messages.deleteIf(condition, Messages.delete(key, strong, epoch)),
                        ConditionalOutcome.Ended::new,
                        Messages::notWrittenIf));
    }

    public CompletableFuture<List<Outcome>> batchAsync(List<BatchItem> items, RequestOptions options) {
        return conditionalBatchAsync(items, options).thenApply(KvClient::outcomes);
    }

    public CompletableFuture<List<BatchOutcome>> conditionalBatchAsync(List<BatchItem> items, RequestOptions options) {
        return bounded(
                failure -> items.stream()
                        .map(item -> BatchOutcome.failed(item, failure))
                        .toList(),
                () -> new BatchInFlight(engine, items, options).start());
    }

    private static List<Outcome> outcomes(List<BatchOutcome> results) {
        return results.stream().map(BatchOutcome::outcome).toList();
    }

    /** The newest ring that the client knows; empty before the first contact, and before the cluster has a ring. */
    public Optional<Ring> ring() {
        return engine.nodes().topology().ring();
    }

    /**
     * Waits for a ring and for a connection to each member that the asked node holds to be up.
     *
     * @return false when the time ran out; operations work all the same, by way of the seeds
     */
    public boolean awaitConnected(Duration timeout) {
        return awaitTopology(Topology::isConnected, timeout);
    }

    /** Waits for the cluster's ring, but not for connections to its members. Empty if the time ran out. */
    public Optional<Ring> awaitRing(Duration timeout) {
        boolean _ = awaitTopology(topology -> topology.ring().isPresent(), timeout);
        return ring();
    }

    private boolean awaitTopology(Predicate<Topology> condition, Duration timeout) {
        CountDownLatch connected = new CountDownLatch(1);
        var check = engine.timer()
                .scheduleWithFixedDelay(
                        () -> {
                            if (condition.test(engine.nodes().topology())) {
                                connected.countDown();
                            }
                        },
                        0,
                        20,
                        TimeUnit.MILLISECONDS);
        try {
            return connected.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            check.cancel(false);
        }
    }

    /** Where this client reaches each member, by name; empty before the first contact. */
    public Map<String, Address> addresses() {
        return engine.nodes().topology().addresses(_ -> true);
    }

    /** Those of {@link #addresses} to which no connection stands now. */
    public Map<String, Address> unconnected() {
        return engine.nodes().topology().addresses(node -> !node.isReady());
    }

    /**
     * A page of the keys that one member's own replica of a partition holds.
     *
     * @param after the last key of the page before; empty for the first page
     */
    public KeysOutcome keys(String storeId, int partition, ByteString after, Duration timeout) {
        Optional<Attempts.Target> member = targets.member(storeId);
        if (member.isEmpty()) {
            return new KeysOutcome.Failed(ClientReason.NODE_UNREACHABLE.name(), "no member has store id " + storeId);
        }
        return await(
                new Attempts<>(
                                engine,
                                Attempts.Kind.READ,
                                KvServiceGrpc.getListKeysMethod(),
                                member.get(),
                                timeout,
                                _ -> ListKeysRequest.newBuilder()
                                        .setPartition(partition)
                                        .setAfter(after)
                                        .build(),
                                (ListKeysResponse page) ->
                                        (KeysOutcome) new KeysOutcome.Page(page.getKeysList(), page.getLast()),
                                failure -> new KeysOutcome.Failed(failure.reason(), failure.message()))
                        .start(),
                () -> new KeysOutcome.Failed(ClientReason.INTERRUPTED.name(), "interrupted while waiting"));
    }

    /**
     * The next keys of the whole cluster that begin with a prefix. A key whose write was acknowledged at quorum before is
     * among them; deleted and expired ones are not.
     *
     * @param after {@link KeyPage#next} of the page before, or any key; empty for the first page
     * @param most 1..1000
     */
    public Answer<KeyPage> keys(ByteString prefix, ByteString after, int most, Duration timeout) {
        FindKeysRequest question = FindKeysRequest.newBuilder()
                .setPrefix(prefix)
                .setAfter(after)
                .setLimit(most)
                .build();
        return await(
                ask(targets.any(), KvServiceGrpc.getFindKeysMethod(), question, timeout)
                        .thenApply(KvClient::page),
                KvClient::interrupted);
    }

    private static Answer<KeyPage> page(Answer<FindKeysResponse> answer) {
        return switch (answer) {
            case Answer.Got<FindKeysResponse>(FindKeysResponse found) ->
                new Answer.Got<>(new KeyPage(found.getKeysList(), found.getNext()));
            case Answer.Failed<FindKeysResponse>(String reason, String message) -> new Answer.Failed<>(reason, message);
        };
    }

    /** One question about the cluster to this member alone. It may be asked again within the time, so it must do no harm twice. */
    <Q, R> CompletableFuture<Answer<R>> ask(
            String storeId, MethodDescriptor<Q, R> method, Q question, Duration timeout) {
        Optional<Attempts.Target> member = targets.member(storeId);
        return member.isEmpty()
                ? CompletableFuture.completedFuture(
                        new Answer.Failed<>(ClientReason.NODE_UNREACHABLE.name(), "no member has store id " + storeId))
                : ask(member.get(), method, question, timeout);
    }

    /** The number of addresses that the client was configured with. */
    int seeds() {
        return engine.nodes().seeds().size();
    }

    /** Sends one request to a configured address, whichever node is behind it. The request must be idempotent. */
    <Q, R> CompletableFuture<Answer<R>> askSeed(int seed, MethodDescriptor<Q, R> method, Q question, Duration timeout) {
        return ask(Targets.only(engine.nodes().seeds().get(seed)), method, question, timeout);
    }

    /** Refreshes the ring if a response named a newer one. */
    void sawRingEpoch(long epoch) {
        engine.discovery().heard(epoch);
    }

    private <Q, R> CompletableFuture<Answer<R>> ask(
            Attempts.Target target, MethodDescriptor<Q, R> method, Q question, Duration timeout) {
        return new Attempts<Q, R, Answer<R>>(
                        engine,
                        Attempts.Kind.READ,
                        method,
                        target,
                        timeout,
                        _ -> question,
                        KvClient::answered,
                        KvClient::<R>missed)
                .start();
    }

    /** The members as some node sees them now. */
    public Answer<GetNodesResponse> nodes(Duration timeout) {
        return await(
                ask(
                        targets.any(),
                        ClusterServiceGrpc.getGetNodesMethod(),
                        GetNodesRequest.getDefaultInstance(),
                        timeout),
                KvClient::interrupted);
    }

    /** Where a key lives, as some node sees it now. */
    public Answer<GetMappingResponse> mapping(ByteString key, Duration timeout) {
        GetMappingRequest question = GetMappingRequest.newBuilder().setKey(key).build();
        return await(
                ask(targets.any(), ClusterServiceGrpc.getGetMappingMethod(), question, timeout), KvClient::interrupted);
    }

    /** An answer about the cluster itself. */
    public sealed interface Answer<T> {
        record Got<T>(T value) implements Answer<T> {}

        record Failed<T>(String reason, String message) implements Answer<T> {}
    }

    /** Operations in flight end Unknown, or not applied when they had not left. */
    @Override
    public void close() {
        engine.timer().shutdownNow();
        engine.nodes().close();
        try {
            network.close();
        } catch (Exception e) {
            throw new IllegalStateException("network threads did not end", e);
        }
    }

    private CompletableFuture<GetOutcome> getAsync(Attempts.Target target, ByteString key, RequestOptions options) {
        return read(target, key, options, Messages::found, Messages::notRead);
    }

    private <O> CompletableFuture<O> read(
            Attempts.Target target,
            ByteString key,
            RequestOptions options,
            Function<GetResponse, O> found,
            Function<CallFailure, O> failed) {
        return bounded(
                failed,
                () -> new Attempts<>(
                                engine,
                                Attempts.Kind.READ,
                                KvServiceGrpc.getGetMethod(),
                                target,
                                options.timeout(),
                                epoch -> Messages.get(key, options, epoch),
                                (GetResponse response) -> {
                                    engine.discovery()
                                            .heard(response.getServedBy().getRingEpoch());
                                    return found.apply(response);
                                },
                                failed)
                        .start());
    }

    private CompletableFuture<WriteOutcome> sendPut(
            ByteString key, RequestOptions options, LongFunction<PutRequest> request) {
        return bounded(
                Messages::notWritten,
                () -> write(
                        KvServiceGrpc.getPutMethod(), key, options, request, outcome -> outcome, Messages::notWritten));
    }

    private CompletableFuture<ConditionalOutcome> sendPutIf(
            Condition condition, ByteString key, RequestOptions options, LongFunction<PutRequest> request) {
        return bounded(
                Messages::notWrittenIf,
                () -> write(
                        KvServiceGrpc.getPutMethod(),
                        key,
                        options,
                        epoch -> Messages.putIf(condition, request.apply(epoch)),
                        ConditionalOutcome.Ended::new,
                        Messages::notWrittenIf));
    }

    private <Q, O> CompletableFuture<O> write(
            MethodDescriptor<Q, WriteResponse> method,
            ByteString key,
            RequestOptions options,
            LongFunction<Q> request,
            Function<WriteOutcome, O> ended,
            Function<CallFailure, O> failed) {
        return new Attempts<>(
                        engine,
                        Attempts.Kind.WRITE,
                        method,
                        targets.ofKey(key),
                        options.timeout(),
                        epoch -> engine.nodes().forwardsToLeader()
                                ? Messages.forwardingToLeader(request.apply(epoch))
                                : request.apply(epoch),
                        (WriteResponse response) -> {
                            engine.discovery().heard(response.getServedBy().getRingEpoch());
                            return ended.apply(Messages.applied(response));
                        },
                        failed)
                .start();
    }

    private <O> CompletableFuture<O> bounded(
            Function<CallFailure, O> refused, Supplier<CompletableFuture<O>> operation) {
        if (!room.tryAcquire()) {
            return CompletableFuture.completedFuture(refused.apply(new CallFailure(
                    ClientReason.CLIENT_OVERLOADED.name(),
                    "too many operations in flight in this client",
                    true,
                    true,
                    false)));
        }
        CompletableFuture<O> outcome = operation.get();
        outcome.whenComplete((_, _) -> room.release());
        return outcome;
    }

    private static <T> Answer<T> answered(T value) {
        return new Answer.Got<>(value);
    }

    private static <T> Answer<T> missed(CallFailure failure) {
        return new Answer.Failed<>(failure.reason(), failure.message());
    }

    private static <T> Answer<T> interrupted() {
        return new Answer.Failed<>(ClientReason.INTERRUPTED.name(), "interrupted while waiting");
    }

    private static WriteOutcome interruptedWrite() {
        return new WriteOutcome.Unknown(ClientReason.INTERRUPTED.name(), "interrupted while waiting");
    }

    private static <T> T await(CompletableFuture<T> future, Supplier<T> interrupted) {
        try {
            return future.get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return interrupted.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("an operation failed in the client itself", e.getCause());
        }
    }
}
