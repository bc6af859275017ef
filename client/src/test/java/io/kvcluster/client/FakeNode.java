package io.kvcluster.client;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Int32Value;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.kvcluster.proto.kv.BatchOperation;
import io.kvcluster.proto.kv.BatchRequest;
import io.kvcluster.proto.kv.BatchResponse;
import io.kvcluster.proto.kv.BatchResult;
import io.kvcluster.proto.kv.ClusterServiceGrpc;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.Failure;
import io.kvcluster.proto.kv.FindKeysRequest;
import io.kvcluster.proto.kv.FindKeysResponse;
import io.kvcluster.proto.kv.GetMappingRequest;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.GetNodesRequest;
import io.kvcluster.proto.kv.GetNodesResponse;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.GetResponse;
import io.kvcluster.proto.kv.GetRingRequest;
import io.kvcluster.proto.kv.GetRingResponse;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.ListKeysRequest;
import io.kvcluster.proto.kv.ListKeysResponse;
import io.kvcluster.proto.kv.MovingTo;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.ServedBy;
import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.SessionRequests;
import io.kvcluster.proto.kv.StoredRecord;
import io.kvcluster.proto.kv.TxnOperation;
import io.kvcluster.proto.kv.TxnRequest;
import io.kvcluster.proto.kv.TxnResponse;
import io.kvcluster.proto.kv.WatchRequest;
import io.kvcluster.proto.kv.WatchResponse;
import io.kvcluster.proto.kv.WriteResponse;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.RingChange;
import io.kvcluster.ring.change.StandaloneRing;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One node of a {@link FakeCluster}. */
public final class FakeNode {
    /** How the node handles a key request. */
    public sealed interface Behaviour {
        record Serve() implements Behaviour {}

        /** Fails with the given code and reason without applying the request. */
        record Refuse(Status.Code code, Reason reason) implements Behaviour {}

        /** Rejects the request with NOT_LEADER and names the given member as the leader. */
        record RedirectToLeader(String leader) implements Behaviour {}

        /** Applies the request, then fails with the given code and reason. */
        record ApplyAndFail(Status.Code code, Reason reason) implements Behaviour {}

        /** Applies the request, runs the action, and then fails with an unknown outcome. */
        record ApplyAndLose(Runnable action) implements Behaviour {}

        /** Fails with a plain gRPC status that has no kvcluster error details. */
        record FailWithPlainStatus(Status status) implements Behaviour {}

        /** Never responds. The request is still applied if {@code apply} is true. */
        record Hang(boolean apply) implements Behaviour {}

        /** Serves a single request when the future completes. */
        record ServeAfter(CompletableFuture<?> signal) implements Behaviour {}
    }

    /** @param expiresAtMillis is only reported; 0 for none */
    public record Stored(ByteString value, long version, long expiresAtMillis) {
        public Stored(ByteString value, long version) {
            this(value, version, 0);
        }
    }

    public static final Behaviour SERVE = new Behaviour.Serve();

    final int index;
    final KvServiceGrpc.KvServiceImplBase kv = new Kv();
    final ClusterServiceGrpc.ClusterServiceImplBase cluster = new Cluster();
    public final FakeRepair repair = new FakeRepair(this);
    volatile int port;
    private final Semaphore nodeLists = new Semaphore(0);
    private volatile String storeId = "";
    private final FakeCluster owner;
    private final Map<ByteString, Stored> map = new ConcurrentHashMap<>();
    /** The version of each key's last put or delete. */
    private final Map<ByteString, Long> lastWrites = new ConcurrentHashMap<>();

    private final Queue<StreamObserver<?>> hanging = new ConcurrentLinkedQueue<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger batches = new AtomicInteger();
    private final AtomicInteger puts = new AtomicInteger();
    private final AtomicInteger sessions = new AtomicInteger();
    private final AtomicInteger sessionRequests = new AtomicInteger();
    private volatile ByteString lastKey = ByteString.EMPTY;
    private volatile long lastTtlMillis;
    private volatile Consistency lastPutLevel = Consistency.CONSISTENCY_UNSPECIFIED;
    private final Queue<io.kvcluster.proto.kv.Replication> replications = new ConcurrentLinkedQueue<>();
    private volatile boolean up = true;
    private volatile boolean reportedWarmingUp;
    private volatile boolean serving = true;
    private final AtomicInteger healthChecks = new AtomicInteger();
    private volatile String ownAddress = "";
    private volatile Supplier<Behaviour> behaviour = () -> SERVE;
    private volatile boolean behaviourAppliesToGets = true;
    private final Queue<TxnRequest> transactions = new ConcurrentLinkedQueue<>();
    private volatile boolean recordsTransactions;
    private volatile boolean withholdsRing;
    private volatile Consumer<ListKeysResponse.Builder> listings = _ -> {};

    FakeNode(FakeCluster owner, int index) {
        this.owner = owner;
        this.index = index;
    }

    public String name() {
        return "fake-" + index;
    }

    /** Maps each partition that this node holds to the store IDs of the partition's other replicas. */
    java.util.Map<Integer, List<String>> partitions() {
        Ring ring = owner.ring();
        java.util.Map<Integer, List<String>> others = new java.util.TreeMap<>();
        for (int partition : ring.partitionsOf(storeId())) {
            others.put(
                    partition,
                    ring.replicas(partition).stream()
                            .map(Member::getStoreId)
                            .filter(id -> !id.equals(storeId()))
                            .toList());
        }
        return others;
    }

    /** Has a permit for each request for the list of nodes, which ends a client's refresh of its ring. */
    Semaphore nodeLists() {
        return nodeLists;
    }

    public String storeId() {
        return storeId.isEmpty() ? String.format("%016x", 0xabc0 + index) : storeId;
    }

    /** Makes the only node of a cluster a standalone node with a new store. */
    void becomeStandalone(String newStoreId) {
        storeId = newStoreId;
        owner.editRing(table -> table.setClusterId(StandaloneRing.clusterId(newStoreId))
                .getMembersBuilder(0)
                .setStoreId(newStoreId));
    }

    /** Sets the supplier that selects the behaviour of each key request. It may be called on any thread. */
    public void setBehaviour(Supplier<Behaviour> next) {
        behaviourAppliesToGets = true;
        behaviour = next;
    }

    /** From now on, records transactions and responds to them without applying them. Returns a view of the requests. */
    public Collection<TxnRequest> recordTransactions() {
        recordsTransactions = true;
        return transactions;
    }

    /** Never responds to GetRing, but serves all other requests. */
    public void withholdRing() {
        withholdsRing = true;
    }

    /** Responds to later GetRing calls again. */
    public void releaseRing() {
        withholdsRing = false;
    }

    /** Changes each listing before it is sent. */
    public void editListings(Consumer<ListKeysResponse.Builder> edit) {
        listings = edit;
    }

    public void always(Behaviour one) {
        setBehaviour(() -> one);
    }

    /** Applies the behaviour to every key request except single gets, which are served normally. */
    void alwaysWrites(Behaviour one) {
        behaviour = () -> one;
        behaviourAppliesToGets = false;
    }

    /** Like {@link #script}, but serves single gets normally. */
    public void scriptWrites(Behaviour... behaviours) {
        script(behaviours);
        behaviourAppliesToGets = false;
    }

    /** Uses the given behaviours in order, one per key request, then serves normally. */
    public void script(Behaviour... behaviours) {
        Queue<Behaviour> queue = new ConcurrentLinkedQueue<>(java.util.List.of(behaviours));
        setBehaviour(() -> Optional.ofNullable(queue.poll()).orElse(SERVE));
    }

    /** Returns the number of gets, puts, deletes, batches and key listings so far. */
    public int requests() {
        return requests.get();
    }

    public int puts() {
        return puts.get();
    }

    /** Returns the key of the put being served. Reliable only if the client has one put in flight. */
    public ByteString lastKey() {
        return lastKey;
    }

    /** Returns the replication option of each put, delete and batch that had one. */
    public List<io.kvcluster.proto.kv.Replication> replications() {
        return List.copyOf(replications);
    }

    private void recordReplication(io.kvcluster.proto.kv.Replication replication) {
        if (replication.getNumber() != 0) {
            replications.add(replication);
        }
    }

    /** Returns the TTL of the most recent put. */
    public long lastTtlMillis() {
        return lastTtlMillis;
    }

    public Consistency lastPutLevel() {
        return lastPutLevel;
    }

    /** Sets the address that this node reports for itself. Other nodes still report its real address. */
    public void advertiseAddress(String address) {
        ownAddress = address;
    }

    /** Sets whether GetNodes reports this node as up. The node serves requests either way. */
    public void setReportedUp(boolean nowUp) {
        up = nowUp;
    }

    /** Sets whether GetNodes reports this node as warming up, and its health as NOT_SERVING. It serves either way. */
    public void setWarmingUp(boolean warmingUp) {
        reportedWarmingUp = warmingUp;
        serving = !warmingUp;
    }

    /** Sets only the result of the health check. */
    void setServing(boolean nowServing) {
        serving = nowServing;
    }

    int healthChecks() {
        return healthChecks.get();
    }

    /** Serves grpc.health.v1, whose status is 1 for SERVING and 2 for NOT_SERVING. */
    ServerServiceDefinition health() {
        return ServerServiceDefinition.builder("grpc.health.v1.Health")
                .addMethod(HealthCheck.METHOD, ServerCalls.asyncUnaryCall((_, observer) -> {
                    observer.onNext(Int32Value.of(serving ? 1 : 2));
                    observer.onCompleted();
                    healthChecks.incrementAndGet();
                }))
                .build();
    }

    /** Returns the number of sessions opened so far. */
    int sessions() {
        return sessions.get();
    }

    /** Returns the number of requests received over sessions. */
    int sessionRequests() {
        return sessionRequests.get();
    }

    int batches() {
        return batches.get();
    }

    public Map<ByteString, Stored> map() {
        return map;
    }

    void failHangingCalls() {
        hanging.forEach(observer -> {
            try {
                observer.onError(Status.UNAVAILABLE.asException());
            } catch (RuntimeException e) {
                // The call has already been closed.
            }
        });
    }

    WriteResponse write(ByteString key, Optional<ByteString> value, Consistency level, long epoch) {
        long version = owner.nextVersion();
        for (FakeNode replica : owner.replicasOf(key)) {
            value.ifPresentOrElse(
                    bytes -> replica.map.put(key, new Stored(bytes, version)), () -> replica.map.remove(key));
            replica.lastWrites.put(key, version);
        }
        return WriteResponse.newBuilder()
                .setVersion(version)
                .setContext(ByteString.copyFromUtf8("context-" + version))
                .setServedBy(served(level, epoch))
                .build();
    }

    private ServedBy served(Consistency level, long epoch) {
        Ring ring = owner.ring();
        return ServedBy.newBuilder()
                .setNode(name())
                .setConsistency(level == Consistency.CONSISTENCY_UNSPECIFIED ? Consistency.EVENTUAL : level)
                .setReplicas(2)
                .setRingEpoch(epoch < ring.epoch() ? ring.epoch() : 0)
                .build();
    }

    private Optional<GetResponse> read(ByteString key, Consistency level, long epoch) {
        boolean local = level == Consistency.LOCAL;
        Stored stored = local
                ? map.get(key)
                : owner.replicasOf(key).stream()
                        .map(node -> node.map.get(key))
                        .filter(found -> found != null)
                        .findFirst()
                        .orElse(null);
        return Optional.ofNullable(stored)
                .map(found -> GetResponse.newBuilder()
                        .setValue(found.value())
                        .setExpiresAtMillis(found.expiresAtMillis())
                        .setVersion(found.version())
                        .setContext(ByteString.copyFromUtf8("context-" + found.version()))
                        .setServedBy(served(level, epoch))
                        .build());
    }

    private <R> void serve(StreamObserver<R> observer, Supplier<Optional<R>> work) {
        serve(observer, behaviour.get(), work);
    }

    private <R> void serve(StreamObserver<R> observer, Behaviour one, Supplier<Optional<R>> work) {
        requests.incrementAndGet();
        switch (one) {
            case Behaviour.Serve _ -> respond(observer, work.get());
            case Behaviour.Refuse(Status.Code code, Reason reason) -> observer.onError(error(code, reason));
            case Behaviour.RedirectToLeader(String leader) ->
                observer.onError(error(Status.Code.UNAVAILABLE, Reason.NOT_LEADER, Map.of("leader", leader)));
            case Behaviour.ApplyAndFail(Status.Code code, Reason reason) -> {
                var _ = work.get();
                observer.onError(error(code, reason));
            }
            case Behaviour.ApplyAndLose(Runnable action) -> {
                var _ = work.get();
                action.run();
                observer.onError(error(Status.Code.UNKNOWN, Reason.PEER_LOST));
            }
            case Behaviour.FailWithPlainStatus(Status status) -> observer.onError(status.asException());
            case Behaviour.ServeAfter(CompletableFuture<?> signal) -> {
                var _ = signal.thenRun(() -> respond(observer, work.get()));
            }
            case Behaviour.Hang(boolean apply) -> {
                if (apply) {
                    var _ = work.get();
                }
                hanging.add(observer);
            }
        }
    }

    private <R> void respond(StreamObserver<R> observer, Optional<R> answer) {
        if (answer.isPresent()) {
            observer.onNext(answer.get());
            observer.onCompleted();
        } else {
            observer.onError(error(
                    Status.Code.NOT_FOUND,
                    Reason.NOT_FOUND,
                    Map.of("ringEpoch", Long.toString(owner.ring().epoch()))));
        }
    }

    static RuntimeException error(Status.Code code, Reason reason) {
        return error(code, reason, Map.of());
    }

    private static RuntimeException error(Status.Code code, Reason reason, Map<String, String> metadata) {
        return StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(Code.forNumber(code.value()).getNumber())
                .setMessage("fake says " + reason)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setDomain("kvcluster.io")
                        .setReason(reason.name())
                        .putAllMetadata(metadata)
                        .build()))
                .build());
    }

    private final class Kv extends KvServiceGrpc.KvServiceImplBase {
        @Override
        public void get(GetRequest request, StreamObserver<GetResponse> observer) {
            Behaviour next = behaviourAppliesToGets ? behaviour.get() : SERVE;
            Long deleted = version(request.getKey()) == 0 ? lastWrites.get(request.getKey()) : null;
            if (next.equals(SERVE) && deleted != null) {
                requests.incrementAndGet();
                byte[] context = ByteString.copyFromUtf8("context-" + deleted).toByteArray();
                observer.onError(error(
                        Status.Code.NOT_FOUND,
                        Reason.NOT_FOUND,
                        Map.of("context", Base64.getUrlEncoder().encodeToString(context))));
                return;
            }
            serve(observer, next, () -> read(request.getKey(), request.getConsistency(), request.getRingEpoch()));
        }

        @Override
        public void put(PutRequest request, StreamObserver<WriteResponse> observer) {
            puts.incrementAndGet();
            lastKey = request.getKey();
            lastTtlMillis = request.getTtlMillis();
            lastPutLevel = request.getConsistency();
            if (!checkLink(request.getReplication(), observer)
                    || !checkCondition(
                            request.hasIfVersion(),
                            request.getIfVersion(),
                            request.getIfExists(),
                            request.getKey(),
                            observer)) {
                return;
            }
            serve(
                    observer,
                    () -> Optional.of(write(
                            request.getKey(),
                            Optional.of(request.getValue()),
                            request.getConsistency(),
                            request.getRingEpoch())));
        }

        @Override
        public void delete(DeleteRequest request, StreamObserver<WriteResponse> observer) {
            if (!checkLink(request.getReplication(), observer)
                    || !checkCondition(
                            request.hasIfVersion(),
                            request.getIfVersion(),
                            request.getIfExists(),
                            request.getKey(),
                            observer)) {
                return;
            }
            if (owner.ring().defaults().getConflictResolution().equals("Siblings")
                    && request.getContext().isEmpty()) {
                serve(
                        observer,
                        () -> Optional.of(WriteResponse.newBuilder()
                                .setVersion(owner.nextVersion())
                                .build()));
                return;
            }
            serve(
                    observer,
                    () -> Optional.of(write(
                            request.getKey(), Optional.empty(), request.getConsistency(), request.getRingEpoch())));
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
            if (!recordsTransactions) {
                applyWrite(request, observer);
                return;
            }
            transactions.add(request);
            serve(
                    observer,
                    () -> Optional.of(TxnResponse.newBuilder()
                            .setVersion(owner.nextVersion())
                            .addAllResults(Collections.nCopies(
                                    request.getOperationsCount(), io.kvcluster.proto.kv.TxnResult.getDefaultInstance()))
                            .setServedBy(served(Consistency.STRONG, request.getRingEpoch()))
                            .build()));
        }

        /** Applies a transaction that is one conditional put or delete, as the request of a lock is. */
        private void applyWrite(TxnRequest request, StreamObserver<TxnResponse> observer) {
            TxnOperation operation = request.getOperations(0);
            ByteString key = operation.getKey();
            if (operation.hasPut()) {
                puts.incrementAndGet();
            }
            if (request.getConditionsCount() > 0 && request.getConditions(0).getVersion() != version(key)) {
                observer.onError(error(
                        Status.Code.FAILED_PRECONDITION,
                        Reason.CONDITION_FAILED,
                        Map.of("version", Long.toString(version(key)))));
                return;
            }
            Optional<ByteString> value =
                    Optional.of(operation.getPut().getValue()).filter(_ -> operation.hasPut());
            serve(observer, () -> {
                WriteResponse written = write(key, value, Consistency.STRONG, request.getRingEpoch());
                return Optional.of(TxnResponse.newBuilder()
                        .setVersion(written.getVersion())
                        .addResults(io.kvcluster.proto.kv.TxnResult.getDefaultInstance())
                        .setServedBy(written.getServedBy())
                        .build());
            });
        }

        private boolean lacksLink(io.kvcluster.proto.kv.Replication replication) {
            return replication == Replication.SYNC.wire()
                    && !owner.ring().link().exists();
        }

        private boolean checkLink(io.kvcluster.proto.kv.Replication replication, StreamObserver<?> observer) {
            recordReplication(replication);
            if (lacksLink(replication)) {
                observer.onError(error(Status.Code.UNAVAILABLE, Reason.LINK_DOWN, Map.of("retryable", "false")));
            }
            return !lacksLink(replication);
        }

        private boolean checkCondition(
                boolean asked, long version, boolean exists, ByteString key, StreamObserver<WriteResponse> observer) {
            long present = version(key);
            boolean holds = (!asked || present == version) && (!exists || present != 0);
            if (!holds) {
                observer.onError(error(
                        Status.Code.FAILED_PRECONDITION,
                        Reason.VERSION_MISMATCH,
                        Map.of("version", Long.toString(present))));
            }
            return holds;
        }

        private long version(ByteString key) {
            return owner.nodes().stream()
                    .map(node -> node.map().get(key))
                    .filter(java.util.Objects::nonNull)
                    .mapToLong(Stored::version)
                    .max()
                    .orElse(0);
        }

        /** Serves session requests with the unary handlers. An error without kvcluster details closes the session. */
        @Override
        public StreamObserver<SessionRequests> session(StreamObserver<SessionAnswers> answers) {
            sessions.incrementAndGet();
            answers.onNext(
                    // Flushes the headers, which a stub sends with its first message.
                    SessionAnswers.getDefaultInstance());
            return new StreamObserver<>() {
                @Override
                public void onNext(SessionRequests message) {
                    sessionRequests.addAndGet(message.getRequestsCount());
                    for (SessionRequest request : message.getRequestsList()) {
                        switch (request.getOperationCase()) {
                            case GET -> get(request.getGet(), one(request, SessionAnswer.Builder::setGot));
                            case PUT -> put(request.getPut(), one(request, SessionAnswer.Builder::setWritten));
                            case DELETE -> delete(request.getDelete(), one(request, SessionAnswer.Builder::setWritten));
                            case TXN -> txn(request.getTxn(), one(request, SessionAnswer.Builder::setTxn));
                            case OPERATION_NOT_SET -> throw new IllegalStateException("no operation");
                        }
                    }
                }

                @Override
                public void onError(Throwable cancelled) {}

                @Override
                public void onCompleted() {
                    answers.onCompleted();
                }

                private <R> StreamObserver<R> one(
                        SessionRequest request, BiFunction<SessionAnswer.Builder, R, SessionAnswer.Builder> form) {
                    SessionAnswer.Builder answer = SessionAnswer.newBuilder().setId(request.getId());
                    return new StreamObserver<>() {
                        @Override
                        public void onNext(R response) {
                            answers.onNext(SessionAnswers.newBuilder()
                                    .addAnswers(form.apply(answer, response))
                                    .build());
                        }

                        @Override
                        public void onError(Throwable error) {
                            com.google.rpc.Status status = StatusProto.fromThrowable(error);
                            if (status == null || status.getDetailsCount() == 0) {
                                answers.onError(error);
                                return;
                            }
                            Reason reason = Reason.valueOf(infoIn(status).getReason());
                            boolean unknown = status.getCode() == Code.UNKNOWN_VALUE
                                    || status.getCode() == Code.DEADLINE_EXCEEDED_VALUE;
                            long version = Long.parseLong(infoIn(status).getMetadataOrDefault("version", "0"));
                            byte[] context =
                                    Base64.getUrlDecoder().decode(infoIn(status).getMetadataOrDefault("context", ""));
                            Failure.Builder failure = failure(reason, !unknown).toBuilder();
                            if (infoIn(status).containsMetadata("retryable")) {
                                failure.setRetryable(false);
                            }
                            answers.onNext(SessionAnswers.newBuilder()
                                    .addAnswers(answer.setFailure(failure.setVersion(version)
                                            .setContext(ByteString.copyFrom(context))
                                            .setLeader(infoIn(status).getMetadataOrDefault("leader", ""))))
                                    .build());
                        }

                        @Override
                        public void onCompleted() {}
                    };
                }
            };
        }

        private static ErrorInfo infoIn(com.google.rpc.Status status) {
            try {
                return status.getDetails(0).unpack(ErrorInfo.class);
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException(e);
            }
        }

        /** Returns at most ten keys per page. */
        @Override
        public void listKeys(ListKeysRequest request, StreamObserver<ListKeysResponse> observer) {
            Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
            Ring ring = owner.ring();
            List<ByteString> following = map.keySet().stream()
                    .filter(key -> ring.partitionOf(key.toByteArray()) == request.getPartition())
                    .filter(key -> order.compare(key, request.getAfter()) > 0)
                    .sorted(order)
                    .toList();
            ListKeysResponse.Builder page = ListKeysResponse.newBuilder()
                    .addAllKeys(following.subList(0, Math.min(10, following.size())))
                    .setLast(following.size() <= 10)
                    .setRingEpoch(ring.epoch());
            page.setStoreId(storeId()).setChangedEpoch(ring.changedEpoch(request.getPartition()));
            if (request.getStoredRecords()) {
                page.getKeysList().forEach(key -> page.addRecords(record(key)));
                page.clearKeys();
            }
            listings.accept(page);
            serve(observer, () -> Optional.of(page.build()));
        }

        private StoredRecord record(ByteString key) {
            Stored stored = java.util.Objects.requireNonNull(map.get(key));
            return StoredRecord.newBuilder()
                    .setKey(key)
                    .setVersion(stored.version())
                    .setValue(stored.value())
                    .build();
        }

        /** Returns at most ten keys per page, like {@link #listKeys}. */
        @Override
        public void findKeys(FindKeysRequest request, StreamObserver<FindKeysResponse> observer) {
            Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
            List<ByteString> following = owner.nodes().stream()
                    .flatMap(node -> node.map().keySet().stream())
                    .distinct()
                    .filter(key -> key.startsWith(request.getPrefix()))
                    .filter(key -> order.compare(key, request.getAfter()) > 0)
                    .sorted(order)
                    .toList();
            List<ByteString> page = following.subList(0, Math.min(Math.min(10, request.getLimit()), following.size()));
            FindKeysResponse.Builder response = FindKeysResponse.newBuilder()
                    .setNext(page.size() == following.size() ? ByteString.EMPTY : page.getLast())
                    .setIncludesValues(request.getValues());
            for (ByteString key : page) {
                if (response.getIncludesValues()) {
                    read(key, Consistency.QUORUM, 0)
                            .ifPresent(value -> response.addItemsBuilder()
                                    .setKey(key)
                                    .setValue(value.toBuilder().clearServedBy()));
                } else {
                    response.addKeys(key);
                }
            }
            serve(observer, () -> Optional.of(response.build()));
        }

        @Override
        public void watch(WatchRequest request, StreamObserver<WatchResponse> observer) {
            owner.watches().accept(FakeNode.this, request, (ServerCallStreamObserver<WatchResponse>) observer);
        }

        @Override
        public void batch(BatchRequest request, StreamObserver<BatchResponse> observer) {
            batches.incrementAndGet();
            recordReplication(request.getReplication());
            BatchResponse.Builder response = BatchResponse.newBuilder();
            for (BatchOperation operation : request.getOperationsList()) {
                response.addResults(serveBatchOperation(operation, request));
            }
            requests.incrementAndGet();
            observer.onNext(response.build());
            observer.onCompleted();
        }

        /** Runs one operation of a batch. The behaviour is selected separately for each operation. */
        private BatchResult serveBatchOperation(BatchOperation operation, BatchRequest request) {
            BatchResult.Builder result = BatchResult.newBuilder();
            if (!operation.hasGet() && lacksLink(request.getReplication())) {
                return result.setFailure(
                                failure(Reason.LINK_DOWN, true).toBuilder().setRetryable(false))
                        .build();
            }
            boolean asks = operation.getPut().hasIfVersion();
            if (asks
                    && operation.getPut().getIfVersion()
                            != version(operation.getPut().getKey())) {
                return result.setFailure(failure(Reason.VERSION_MISMATCH, true).toBuilder()
                                .setVersion(version(operation.getPut().getKey())))
                        .build();
            }
            return switch (behaviour.get()) {
                case Behaviour.Refuse(Status.Code _, Reason reason) ->
                    result.setFailure(failure(reason, true)).build();
                case Behaviour.RedirectToLeader(String leader) ->
                    result.setFailure(
                                    failure(Reason.NOT_LEADER, true).toBuilder().setLeader(leader))
                            .build();
                case Behaviour.ApplyAndFail(Status.Code _, Reason reason) -> {
                    applyOperation(operation, request);
                    yield result.setFailure(failure(reason, false)).build();
                }
                case Behaviour.Serve _,
                        Behaviour.FailWithPlainStatus _,
                        Behaviour.Hang _,
                        Behaviour.ServeAfter _,
                        Behaviour.ApplyAndLose _ -> applyOperation(operation, request);
            };
        }

        private Failure failure(Reason reason, boolean notApplied) {
            return Failure.newBuilder()
                    .setReason(reason)
                    .setMessage("fake says " + reason)
                    .setNotApplied(notApplied)
                    .setRetryable(reason.getNumber() >= Reason.NO_RING_VALUE)
                    .build();
        }

        private BatchResult applyOperation(BatchOperation operation, BatchRequest request) {
            BatchResult.Builder result = BatchResult.newBuilder();
            Consistency level = request.getConsistency();
            long epoch = request.getRingEpoch();
            switch (operation.getOperationCase()) {
                case GET ->
                    read(operation.getGet().getKey(), level, epoch)
                            .ifPresentOrElse(
                                    result::setGot,
                                    () -> result.setFailure(failure(Reason.NOT_FOUND, true).toBuilder()
                                            .setContext(operation.getGet().getKey())));
                case PUT ->
                    result.setWritten(write(
                            operation.getPut().getKey(),
                            Optional.of(operation.getPut().getValue()),
                            level,
                            epoch));
                case DELETE -> result.setWritten(write(operation.getDelete().getKey(), Optional.empty(), level, epoch));
                case OPERATION_NOT_SET -> result.setFailure(failure(Reason.INVALID_OPERATION, true));
            }
            return result.build();
        }
    }

    private final class Cluster extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void getRing(GetRingRequest request, StreamObserver<GetRingResponse> observer) {
            if (withholdsRing) {
                return;
            }
            RingTable.Builder table = owner.ring().table().toBuilder();
            if (!request.getIncludeLink()) {
                table.clearLoading().clearLink().clearReadOnly();
            }
            observer.onNext(GetRingResponse.newBuilder()
                    .setRing(RingChange.withHash(table))
                    .build());
            observer.onCompleted();
        }

        @Override
        public void getNodes(GetNodesRequest request, StreamObserver<GetNodesResponse> observer) {
            nodeLists.release();
            GetNodesResponse.Builder response = GetNodesResponse.newBuilder()
                    .setRingEpoch(owner.ring().epoch())
                    .setAsked(name());
            owner.nodes()
                    .forEach(node -> response.addNodes(
                            node == FakeNode.this && !ownAddress.isEmpty()
                                    ? node.view().toBuilder()
                                            .setAddress(ownAddress)
                                            .build()
                                    : node.view()));
            observer.onNext(response.build());
            observer.onCompleted();
        }

        @Override
        public void getMapping(GetMappingRequest request, StreamObserver<GetMappingResponse> observer) {
            Ring ring = owner.ring();
            int partition = ring.partitionOf(request.getKey().toByteArray());
            GetMappingResponse.Builder response =
                    GetMappingResponse.newBuilder().setPartition(partition).setRingEpoch(ring.epoch());
            for (Member member : ring.replicas(partition)) {
                response.addReplicas(owner.node(member.getIndex()).view());
            }
            if (ring.moves(partition)) {
                MovingTo.Builder move = MovingTo.newBuilder()
                        .setPhase(ring.move(partition).getPhase().name())
                        .setCopyEpoch(ring.copyEpoch(partition));
                ring.target(partition)
                        .forEach(member ->
                                move.addReplicas(owner.node(member.getIndex()).view()));
                response.setMove(move);
            }
            observer.onNext(response.build());
            observer.onCompleted();
        }
    }

    private NodeView view() {
        Ring ring = owner.ring();
        return NodeView.newBuilder()
                .setName(name())
                .setStoreId(storeId())
                .setZone("zone-" + index)
                .setAddress(owner.address(index))
                .setState("NORMAL")
                .setUp(up)
                .setWarmingUp(reportedWarmingUp)
                .setSinceEpochMillis(1_700_000_000_000L)
                .setLastHeartbeatEpochMillis(1_700_000_000_000L)
                .setPartitions(ring.partitionsOf(storeId()).size())
                .setPrimaryPartitions((int) java.util.stream.IntStream.range(0, ring.partitions())
                        .filter(p -> ring.primary(p).getIndex() == index)
                        .count())
                .setRingEpoch(ring.epoch())
                .build();
    }
}
