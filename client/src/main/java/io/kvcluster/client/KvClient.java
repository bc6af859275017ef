package io.kvcluster.client;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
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
import io.kvcluster.security.Credentials;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The complete client of one cluster; {@link Kv} is simpler, and enough for most applications. It is thread-safe, and one instance per process is usually enough. It connects in the
 * background; an operation waits for the cluster up to its own timeout.
 *
 * <p>Keys are 1 to 4,096 bytes long, and values at most 1 MiB. Network and server errors, including violations of these
 * limits, are returned as outcomes and never thrown. The client retries within the timeout, and applies each write at
 * most once unless {@link RequestOptions#atLeastOnce} is set. Only watches and streams report errors as exceptions.
 *
 * <p>Futures always complete normally, usually on a network thread. Continuations must not block unless they run on
 * another executor. Methods that do not return a future block the calling thread. An interrupt ends the wait with
 * {@link ClientReason#INTERRUPTED} and leaves the interrupt flag set, but does not cancel the operation.
 */
public final class KvClient implements AutoCloseable {
    private final ClientContext engine;
    private final Targets targets;
    private final TxnCalls transactions;
    private final Watches watches;
    private final PrefixReads prefixReads;
    private final Semaphore inFlightPermits;
    private final AutoCloseable network;

    private KvClient(
            KvClientConfig config,
            Function<Address, Connection> connector,
            AutoCloseable network,
            CredentialChanges credentials,
            LongSupplier nanoTime) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name("kv-client-timer").factory());
        timer.setRemoveOnCancelPolicy(true);
        NodePool nodes = new NodePool(config, connector, credentials, nanoTime);
        Discovery discovery = new Discovery(nodes, nanoTime);
        this.engine = new ClientContext(nodes, discovery, timer, nanoTime, new Random());
        this.targets = new Targets(nodes);
        this.transactions = new TxnCalls(engine, targets);
        this.watches = new Watches(engine);
        this.prefixReads = new PrefixReads(this);
        this.inFlightPermits = new Semaphore(config.maxInFlight());
        this.network = network;
        discovery.start(timer);
    }

    /**
     * Creates a client and returns immediately. Connections are opened in the background. The caller must close the client.
     *
     * @throws IllegalArgumentException if the credentials directory is unreadable or invalid
     */
    public static KvClient connect(KvClientConfig config) {
        return switch (config.credentials().orElse(null)) {
            case null -> connectWith(config, NettyChannelBuilder::usePlaintext);
            case CredentialSource.PlaintextToken plain -> connectWith(config, ChannelSecurity.plaintext(plain.token()));
            case CredentialSource.Fixed fixed -> connectWith(config, new ChannelSecurity(fixed.credentials())::secure);
            case CredentialSource.Directory directory ->
                connectReloading(config, new CredentialFiles(directory.path()), UnaryOperator.identity());
        };
    }

    /**
     * Like {@link #connect(KvClientConfig)}, for credentials that change but are not in a directory. They replace those of the configuration.
     *
     * @param credentials called now, and then every second on a thread of the client; it may block, but must not throw
     */
    public static KvClient connectFollowing(KvClientConfig config, Supplier<Credentials> credentials) {
        return connectReloading(
                config, new CredentialFiles("memory", () -> credentials.get().files()), UnaryOperator.identity());
    }

    private static KvClient connectWith(KvClientConfig config, UnaryOperator<NettyChannelBuilder> security) {
        NettyConnector connector = new NettyConnector(config.networkThreads(), config.sessions(), security);
        return new KvClient(config, connector, connector, CredentialChanges.NONE, System::nanoTime);
    }

    /** Creates a client that reloads its credentials. Each new connection passes through {@code interceptor}. */
    static KvClient connectReloading(
            KvClientConfig config, CredentialFiles files, UnaryOperator<Connection> interceptor) {
        ChannelSecurity security = new ChannelSecurity(files.credentials());
        NettyConnector connector = new NettyConnector(config.networkThreads(), config.sessions(), security::secure);
        CredentialReloader reloader = new CredentialReloader(files, security);
        AutoCloseable network = () -> {
            reloader.close();
            connector.close();
        };
        KvClient client = new KvClient(config, connector.andThen(interceptor), network, reloader, System::nanoTime);
        NodePool nodes = client.engine.nodes();
        reloader.start(
                newCertificate -> nodes.all().forEach(node -> node.renew(newCertificate)),
                () -> nodes.all().forEach(Node::renewSessions));
        return client;
    }

    /** Creates a client over the given channels. They have no event loop, so sessions are disabled. */
    static KvClient connect(KvClientConfig config, Function<Address, ManagedChannel> connector) {
        return connect(config, connector, System::nanoTime);
    }

    static KvClient connect(KvClientConfig config, Function<Address, ManagedChannel> connector, LongSupplier nanoTime) {
        return new KvClient(
                config,
                address -> new Connection(connector.apply(address), null),
                () -> {},
                CredentialChanges.NONE,
                nanoTime);
    }

    /** Reads a key. A key without a value yields {@link GetOutcome.NotFound}. */
    public GetOutcome get(ByteString key, RequestOptions options) {
        return await(
                getAsync(key, options),
                () -> new GetOutcome.Failed(ClientReason.INTERRUPTED.name(), "interrupted while waiting", true));
    }

    /** Like {@link #get}, but also returns the expiry time of the value. */
    public Reading read(ByteString key, RequestOptions options) {
        return awaitReading(readAsync(key, options));
    }

    static Reading awaitReading(CompletableFuture<Reading> read) {
        return await(
                read,
                () -> Reading.of(
                        new GetOutcome.Failed(ClientReason.INTERRUPTED.name(), "interrupted while waiting", true)));
    }

    /** The asynchronous form of {@link #read}. */
    public CompletableFuture<Reading> readAsync(ByteString key, RequestOptions options) {
        return read(
                targets.ofKey(key, options),
                key,
                options,
                Reading::of,
                failure -> Reading.of(Messages.readFailure(failure)));
    }

    /**
     * Writes a value that expires at an absolute time, for example one from a {@link Reading}. The TTL in the options
     * is ignored.
     */
    public CompletableFuture<WriteOutcome> putUntilAsync(
            ByteString key, ByteString value, Instant expiresAt, RequestOptions options) {
        return sendPut(key, options, epoch -> Messages.withExpiry(expiresAt, Messages.put(key, value, options, epoch)));
    }

    /** Like {@link #putUntilAsync}, but writes only if the condition is met. Always uses {@link Level#STRONG}. */
    public CompletableFuture<ConditionalOutcome> putIfUntilAsync(
            Condition condition, ByteString key, ByteString value, Instant expiresAt, RequestOptions options) {
        RequestOptions strong = options.at(Level.STRONG);
        return sendPutIf(
                condition,
                key,
                strong,
                epoch -> Messages.withExpiry(expiresAt, Messages.put(key, value, strong, epoch)));
    }

    /** Writes a value, with the level, causal context and TTL of the options. */
    public WriteOutcome put(ByteString key, ByteString value, RequestOptions options) {
        return await(putAsync(key, value, options), KvClient::interruptedWrite);
    }

    /**
     * Deletes a key. With the conflict policy Siblings, only the values covered by the context in the options are removed; Custom also removes those that the coordinator stores. Under both, read the key first and pass its context to {@link RequestOptions#after}.
     */
    public WriteOutcome delete(ByteString key, RequestOptions options) {
        return await(deleteAsync(key, options), KvClient::interruptedWrite);
    }

    /** Writes a value only if the condition is met (compare-and-set). Always uses {@link Level#STRONG}. */
    public ConditionalOutcome putIf(Condition condition, ByteString key, ByteString value, RequestOptions options) {
        return await(
                putIfAsync(condition, key, value, options), () -> new ConditionalOutcome.Ended(interruptedWrite()));
    }

    /** Deletes a key only if the condition is met. Always uses {@link Level#STRONG}. */
    public ConditionalOutcome deleteIf(Condition condition, ByteString key, RequestOptions options) {
        return await(deleteIfAsync(condition, key, options), () -> new ConditionalOutcome.Ended(interruptedWrite()));
    }

    /**
     * Adds to a counter atomically. The only {@link TxnResult} has the new value. A key without a value counts as 0, and
     * gets the TTL of the options. For bounds, use {@link Txn.Builder#increment}.
     */
    public TxnOutcome increment(ByteString key, long by, RequestOptions options) {
        return awaitTxn(incrementAsync(key, by, options));
    }

    /** The asynchronous form of {@link #increment}. */
    public CompletableFuture<TxnOutcome> incrementAsync(ByteString key, long by, RequestOptions options) {
        return txnAsync(
                Txn.builder()
                        .increment(key, Increment.by(by).lasting(options.ttl()))
                        .build(),
                options.lasting(Duration.ZERO));
    }

    /** Runs a transaction at {@link Level#STRONG}, with the timeout, the replication mode and the idempotency key of the options. After an unknown outcome, it is sent again safely until the timeout. */
    public TxnOutcome txn(Txn txn, RequestOptions options) {
        return awaitTxn(txnAsync(txn, options));
    }

    /** The asynchronous form of {@link #txn}. */
    public CompletableFuture<TxnOutcome> txnAsync(Txn txn, RequestOptions options) {
        options.rejectKeyOptions("a transaction");
        return withInFlightLimit(failure -> Messages.txnFailure(txn, failure), () -> transactions.send(txn, options));
    }

    /**
     * Runs a function that reads and writes keys, and commits its writes if none of the keys that it read has changed.
     * Otherwise it runs the function again, until the timeout; the outcome is then {@link TxnOutcome.Mismatch}. The
     * function must therefore have no other effects. {@link TxnOutcome.Applied} has no results.
     *
     * <p>An exception from the function discards its writes, and is thrown here if the values that it read are still current.
     *
     * @throws IllegalArgumentException if the options have an idempotency key
     */
    public TxnOutcome transact(Consumer<TxnScope> function, RequestOptions options) {
        return new Transact(this, engine).run(function, options);
    }

    private static TxnOutcome awaitTxn(CompletableFuture<TxnOutcome> outcome) {
        return await(
                outcome, () -> new TxnOutcome.Unknown(ClientReason.INTERRUPTED.name(), "interrupted while waiting"));
    }

    /**
     * Runs several operations and returns their outcomes in the order of the items. A batch is not a transaction: each
     * item succeeds or fails independently. Items with the same key run in order.
     *
     * <p>The level, the replication mode and the timeout of the options apply to the whole batch. Each item has its own context and TTL.
     *
     * @throws IllegalArgumentException if the options have a TTL, a causal context or an idempotency key
     */
    public List<Outcome> batch(List<BatchItem> items, RequestOptions options) {
        return outcomes(conditionalBatch(items, options));
    }

    /**
     * Like {@link #batch}, but also returns the current version of each key whose {@link BatchItem.If condition} was
     * not met.
     */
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

    /** The asynchronous form of {@link #get}. */
    public CompletableFuture<GetOutcome> getAsync(ByteString key, RequestOptions options) {
        return getAsync(targets.ofKey(key, options), key, options);
    }

    /**
     * Sends a read to the member with this store ID, whether or not it is a replica of the key. With {@link
     * Level#LOCAL}, the member reads only its own store. An unknown store ID fails with {@link
     * ClientReason#NODE_UNREACHABLE}.
     */
    public CompletableFuture<GetOutcome> getFromAsync(String storeId, ByteString key, RequestOptions options) {
        Optional<RetryingCall.Target> member = targets.member(storeId);
        return member.isEmpty()
                ? CompletableFuture.completedFuture(new GetOutcome.Failed(
                        ClientReason.NODE_UNREACHABLE.name(), "no member has store ID " + storeId, true))
                : getAsync(member.get(), key, options);
    }

    /** The asynchronous form of {@link #put}. */
    public CompletableFuture<WriteOutcome> putAsync(ByteString key, ByteString value, RequestOptions options) {
        return sendPut(key, options, epoch -> Messages.put(key, value, options, epoch));
    }

    /** The asynchronous form of {@link #putIf}. */
    public CompletableFuture<ConditionalOutcome> putIfAsync(
            Condition condition, ByteString key, ByteString value, RequestOptions options) {
        RequestOptions strong = options.at(Level.STRONG);
        return sendPutIf(condition, key, strong, epoch -> Messages.put(key, value, strong, epoch));
    }

    /** The asynchronous form of {@link #delete}. */
    public CompletableFuture<WriteOutcome> deleteAsync(ByteString key, RequestOptions options) {
        return withInFlightLimit(
                Messages::writeFailure,
                () -> write(
                        KvServiceGrpc.getDeleteMethod(),
                        key,
                        options,
                        epoch -> Messages.delete(key, options, epoch),
                        outcome -> outcome,
                        Messages::writeFailure));
    }

    /** The asynchronous form of {@link #deleteIf}. */
    public CompletableFuture<ConditionalOutcome> deleteIfAsync(
            Condition condition, ByteString key, RequestOptions options) {
        RequestOptions strong = options.at(Level.STRONG);
        return withInFlightLimit(
                Messages::conditionalWriteFailure,
                () -> write(
                        KvServiceGrpc.getDeleteMethod(),
                        key,
                        strong,
                        epoch -> Messages.deleteIf(condition, Messages.delete(key, strong, epoch)),
                        ConditionalOutcome.Ended::new,
                        Messages::conditionalWriteFailure));
    }

    /** The asynchronous form of {@link #batch}. */
    public CompletableFuture<List<Outcome>> batchAsync(List<BatchItem> items, RequestOptions options) {
        return conditionalBatchAsync(items, options).thenApply(KvClient::outcomes);
    }

    /** The asynchronous form of {@link #conditionalBatch}. */
    public CompletableFuture<List<BatchOutcome>> conditionalBatchAsync(List<BatchItem> items, RequestOptions options) {
        options.rejectIdempotencyKey("a batch");
        options.rejectKeyOptions("a batch");
        return withInFlightLimit(
                failure -> items.stream()
                        .map(item -> BatchOutcome.failed(item, failure))
                        .toList(),
                () -> new BatchInFlight(engine, items, options).start());
    }

    private static List<Outcome> outcomes(List<BatchOutcome> results) {
        return results.stream().map(BatchOutcome::outcome).toList();
    }

    /**
     * Watches a key or a prefix. Blocks until a node has accepted the watch, up to the timeout of the options. Without a
     * list or a token, the watch covers the writes that start after its first {@link WatchEvent.Synced}. The caller must
     * close the watch.
     *
     * @throws WatchException if the watch is rejected, or no node accepts it in time
     */
    public Watch watch(WatchOptions options) {
        return watches.open(options);
    }

    /**
     * Acquires a lock with {@link LockOptions#of default options}, and waits for it without a limit.
     *
     * @throws IllegalArgumentException unless the TTL is between 5 s and 24 h
     */
    public LockOutcome lock(ByteString name, Duration ttl) {
        return lock(name, LockOptions.of(ttl));
    }

    /**
     * Acquires the lock whose key is {@code name}. While another client holds it, this method watches the key. Waiters are
     * not served in order. Transient errors are retried for the maximum wait, but for at least 5 s. Close an acquired
     * lock before this client, or it blocks others until its lease expires.
     */
    public LockOutcome lock(ByteString name, LockOptions options) {
        return lock(name, options, unused -> {});
    }

    /**
     * Like {@link #lock(ByteString, LockOptions)}, and reports the errors that keep it waiting, such as full disks.
     *
     * @param onError called on this thread, once for each reason, when attempts have failed for 2 s
     */
    public LockOutcome lock(ByteString name, LockOptions options, Consumer<LockOutcome.Failed> onError) {
        return ClusterLockStore.acquire(this, engine, name, options, onError);
    }

    /** Returns the newest known ring, or empty if the client has not received one yet. Does not block. */
    public Optional<Ring> ring() {
        return engine.nodes().topology().ring();
    }

    /**
     * Waits for the ring and for a connection to every member that is reported as up.
     *
     * @return false on timeout or interrupt, when operations still work through the seeds, or on an {@link
     *     #accessError}
     */
    public boolean awaitConnected(Duration timeout) {
        return awaitTopology(Topology::isConnected, timeout);
    }

    /** Waits for the ring, but not for connections to its members. Returns empty on timeout or an {@link #accessError}. */
    public Optional<Ring> awaitRing(Duration timeout) {
        boolean unused = awaitTopology(topology -> topology.ring().isPresent(), timeout);
        return ring();
    }

    /**
     * Runs the action once with the first ring that the client receives, without waiting for it. The action runs on the
     * calling thread if that ring has arrived. Otherwise it runs on a network thread and must not block.
     */
    public void onFirstRing(Consumer<Ring> action) {
        var unused = engine.nodes().firstRing().thenAccept(action);
    }

    /**
     * Returns the error with which the cluster currently rejects this client's requests for the ring: {@code
     * UNAUTHENTICATED}, {@code FORBIDDEN}, {@code TLS_REQUIRED} or {@code TLS_FAILED}. Does not block.
     */
    public Optional<Answer.Failed<Ring>> accessError() {
        return engine.discovery()
                .accessError()
                .map(error -> new Answer.Failed<>(
                        error.failure().reason(), error.failure().message()));
    }

    /** Returns why the latest request for the ring failed, or empty if it succeeded or none has ended yet. */
    public Optional<Answer.Failed<Ring>> discoveryError() {
        return engine.discovery().lastFailure().map(error -> new Answer.Failed<>(error.reason(), error.message()));
    }

    private boolean awaitTopology(Predicate<Topology> condition, Duration timeout) {
        if (engine.timer().isShutdown()) {
            return false;
        }
        long startNanos = engine.nanoTime();
        // An earlier error may be outdated, so only a new one ends the wait.
        engine.discovery().accessError().ifPresent(unused -> engine.discovery().requestRefresh());
        CountDownLatch connected = new CountDownLatch(1);
        var check = engine.timer()
                .scheduleWithFixedDelay(
                        () -> {
                            if (condition.test(engine.nodes().topology())
                                    || engine.discovery()
                                            .accessError()
                                            .filter(error -> error.atNanos() - startNanos >= 0)
                                            .isPresent()) {
                                connected.countDown();
                            }
                        },
                        0,
                        20,
                        TimeUnit.MILLISECONDS);
        try {
            return connected.await(timeout.toNanos(), TimeUnit.NANOSECONDS)
                    && (accessError().isEmpty() || condition.test(engine.nodes().topology()));
        } catch (InterruptedException unused) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            check.cancel(false);
        }
    }

    /** Returns the address that this client uses for each member, by name. Empty until the client has a ring. */
    public Map<String, Address> addresses() {
        return engine.nodes().topology().addresses(unused -> true);
    }

    /** Returns the entries of {@link #addresses} that are currently not connected. */
    public Map<String, Address> unconnected() {
        return engine.nodes().topology().addresses(node -> !node.isReady());
    }

    /**
     * Lists one page of the keys in one member's replica of a partition.
     *
     * @param after the last key of the previous page; empty for the first page
     */
    public KeysOutcome keys(String storeId, int partition, ByteString after, Duration timeout) {
        Optional<RetryingCall.Target> member = targets.member(storeId);
        if (member.isEmpty()) {
            return new KeysOutcome.Failed(ClientReason.NODE_UNREACHABLE.name(), "no member has store ID " + storeId);
        }
        return await(
                new RetryingCall<>(
                                engine,
                                RetryingCall.Kind.READ,
                                KvServiceGrpc.getListKeysMethod(),
                                member.get(),
                                timeout,
                                unused -> ListKeysRequest.newBuilder()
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
     * Lists one page of the cluster's keys that start with a prefix. The listing includes every key whose write was
     * acknowledged at quorum before the call, and excludes deleted and expired keys.
     *
     * @param after {@link KeyPage#next} of the previous page, or any key to start after; empty for the first page
     * @param most the maximum number of keys, 1 to 1000
     */
    public Answer<KeyPage> keys(ByteString prefix, ByteString after, int most, Duration timeout) {
        FindKeysRequest request = FindKeysRequest.newBuilder()
                .setPrefix(prefix)
                .setAfter(after)
                .setLimit(most)
                .build();
        return page(findKeys(request, timeout));
    }

    /**
     * Like {@link #keys(ByteString, ByteString, int, Duration)}, but also reads each key at quorum. The page is not a
     * snapshot, and also ends at about 1 MiB of values.
     *
     * @param after {@link ValuePage#next} of the previous page, or any key to start after; empty for the first page
     * @param most the maximum number of keys, 1 to 1000
     * @param timeout the time limit including retries, from 1 ms to 1 hour
     */
    public Answer<ValuePage> values(ByteString prefix, ByteString after, int most, Duration timeout) {
        return prefixReads.page(prefix, after, most, timeout);
    }

    /**
     * Streams all keys that start with a prefix, with their values, in byte order. The stream reads one page at a time
     * as it is consumed, and throws {@link PrefixReadException} if a page fails. It does not need to be closed.
     *
     * @param timeout the time limit for each page, from 1 ms to 1 hour
     */
    public Stream<KeyValue> values(ByteString prefix, Duration timeout) {
        return prefixReads.stream(prefix, timeout);
    }

    Answer<FindKeysResponse> findKeys(FindKeysRequest request, Duration timeout) {
        return await(query(targets.any(), KvServiceGrpc.getFindKeysMethod(), request, timeout), KvClient::interrupted);
    }

    private static Answer<KeyPage> page(Answer<FindKeysResponse> response) {
        return switch (response) {
            case Answer.Got<FindKeysResponse>(FindKeysResponse found) ->
                new Answer.Got<>(new KeyPage(found.getKeysList(), found.getNext()));
            case Answer.Failed<FindKeysResponse>(String reason, String message) -> new Answer.Failed<>(reason, message);
        };
    }

    /** Sends a request to one member. The request may be retried, so it must be idempotent. */
    <Q, R> CompletableFuture<Answer<R>> query(
            String storeId, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        Optional<RetryingCall.Target> member = targets.member(storeId);
        return member.isEmpty()
                ? CompletableFuture.completedFuture(
                        new Answer.Failed<>(ClientReason.NODE_UNREACHABLE.name(), "no member has store ID " + storeId))
                : query(member.get(), method, request, timeout);
    }

    /** The number of addresses that the client was configured with. */
    int seeds() {
        return engine.nodes().seeds().size();
    }

    /** Sends one request to a configured address, whichever node is behind it. The request must be idempotent. */
    <Q, R> CompletableFuture<Answer<R>> querySeed(
            int seed, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return query(Targets.only(engine.nodes().seeds().get(seed)), method, request, timeout);
    }

    /** Refreshes the ring if a response named a newer one. */
    void onRingEpoch(long epoch) {
        engine.discovery().onRingEpoch(epoch);
    }

    private <Q, R> CompletableFuture<Answer<R>> query(
            RetryingCall.Target target, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return new RetryingCall<Q, R, Answer<R>>(
                        engine,
                        RetryingCall.Kind.READ,
                        method,
                        target,
                        timeout,
                        unused -> request,
                        KvClient::success,
                        KvClient::<R>failure)
                .start();
    }

    /** Returns the members and their state, as reported by any one node. */
    public Answer<GetNodesResponse> nodes(Duration timeout) {
        return await(
                query(
                        targets.any(),
                        ClusterServiceGrpc.getGetNodesMethod(),
                        GetNodesRequest.getDefaultInstance(),
                        timeout),
                KvClient::interrupted);
    }

    /** Returns the partition and the replicas of a key, as reported by any one node. */
    public Answer<GetMappingResponse> mapping(ByteString key, Duration timeout) {
        GetMappingRequest request = GetMappingRequest.newBuilder().setKey(key).build();
        return await(
                query(targets.any(), ClusterServiceGrpc.getGetMappingMethod(), request, timeout),
                KvClient::interrupted);
    }

    /** The result of a cluster query: a value, or a failure with a reason as in {@link GetOutcome.Failed}. */
    public sealed interface Answer<T> {
        record Got<T>(T value) implements Answer<T> {}

        record Failed<T>(String reason, String message) implements Answer<T> {}
    }

    /**
     * Ends all watches, closes all connections and stops the client's threads. Writes in flight complete as {@link WriteOutcome.Unknown},
     * or as {@link WriteOutcome.NotApplied} if they had not been sent.
     */
    @Override
    public void close() {
        watches.close();
        engine.timer().shutdownNow();
        engine.nodes().close();
        try {
            network.close();
        } catch (Exception e) {
            throw new IllegalStateException("failed to stop the network threads", e);
        }
    }

    private CompletableFuture<GetOutcome> getAsync(RetryingCall.Target target, ByteString key, RequestOptions options) {
        return read(target, key, options, Messages::found, Messages::readFailure);
    }

    private <O> CompletableFuture<O> read(
            RetryingCall.Target target,
            ByteString key,
            RequestOptions options,
            Function<GetResponse, O> found,
            Function<CallFailure, O> failed) {
        return withInFlightLimit(
                failed,
                () -> new RetryingCall<>(
                                engine,
                                RetryingCall.Kind.READ,
                                KvServiceGrpc.getGetMethod(),
                                target,
                                options.timeout(),
                                epoch -> Messages.get(key, options, epoch),
                                (GetResponse response) -> {
                                    engine.discovery()
                                            .onRingEpoch(response.getServedBy().getRingEpoch());
                                    return found.apply(response);
                                },
                                failed)
                        .start());
    }

    private CompletableFuture<WriteOutcome> sendPut(
            ByteString key, RequestOptions options, LongFunction<PutRequest> request) {
        return withInFlightLimit(
                Messages::writeFailure,
                () -> write(
                        KvServiceGrpc.getPutMethod(),
                        key,
                        options,
                        request,
                        outcome -> outcome,
                        Messages::writeFailure));
    }

    private CompletableFuture<ConditionalOutcome> sendPutIf(
            Condition condition, ByteString key, RequestOptions options, LongFunction<PutRequest> request) {
        return withInFlightLimit(
                Messages::conditionalWriteFailure,
                () -> write(
                        KvServiceGrpc.getPutMethod(),
                        key,
                        options,
                        epoch -> Messages.putIf(condition, request.apply(epoch)),
                        ConditionalOutcome.Ended::new,
                        Messages::conditionalWriteFailure));
    }

    private <Q, O> CompletableFuture<O> write(
            MethodDescriptor<Q, WriteResponse> method,
            ByteString key,
            RequestOptions options,
            LongFunction<Q> request,
            Function<WriteOutcome, O> ended,
            Function<CallFailure, O> failed) {
        if (options.resend() instanceof Resend.Idempotent) {
            return transactions
                    .send(Txn.of(request.apply(0)), options)
                    .thenApply(outcome -> Messages.asWrite(outcome, ended, failed));
        }
        RetryingCall<Q, WriteResponse, O> call = new RetryingCall<>(
                engine,
                isRepeatable(options) ? RetryingCall.Kind.REPEATABLE_WRITE : RetryingCall.Kind.WRITE,
                method,
                targets.ofKey(key, options),
                options.timeout(),
                epoch -> engine.nodes().forwardsToLeader()
                        ? Messages.forwardingToLeader(request.apply(epoch))
                        : request.apply(epoch),
                (WriteResponse response) -> {
                    engine.discovery().onRingEpoch(response.getServedBy().getRingEpoch());
                    return ended.apply(Messages.applied(response));
                },
                failed);
        return call.start();
    }

    /** At the other levels, a write that applies twice would break linearizability. */
    private boolean isRepeatable(RequestOptions options) {
        if (!(options.resend() instanceof Resend.AtLeastOnce)) {
            return false;
        }
        String level = options.level() == Level.DEFAULT
                ? ring().map(ring -> ring.defaults().getConsistency()).orElse("")
                : options.level().label();
        return level.equalsIgnoreCase(Level.ONE.label()) || level.equalsIgnoreCase(Level.EVENTUAL.label());
    }

    private <O> CompletableFuture<O> withInFlightLimit(
            Function<CallFailure, O> refused, Supplier<CompletableFuture<O>> operation) {
        if (!inFlightPermits.tryAcquire()) {
            return CompletableFuture.completedFuture(refused.apply(new CallFailure(
                    ClientReason.CLIENT_OVERLOADED.name(),
                    "too many operations in flight in this client",
                    true,
                    true,
                    false)));
        }
        CompletableFuture<O> outcome = operation.get();
        outcome.whenComplete((unusedResult, unusedFailure) -> inFlightPermits.release());
        return outcome;
    }

    private static <T> Answer<T> success(T value) {
        return new Answer.Got<>(value);
    }

    private static <T> Answer<T> failure(CallFailure failure) {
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
        } catch (InterruptedException unused) {
            Thread.currentThread().interrupt();
            return interrupted.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("internal error in the client", e.getCause());
        }
    }
}
