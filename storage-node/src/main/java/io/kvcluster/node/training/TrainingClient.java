package io.kvcluster.node.training;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.SystemEnvironment;
import io.kvcluster.proto.kv.BatchDelete;
import io.kvcluster.proto.kv.BatchGet;
import io.kvcluster.proto.kv.BatchOperation;
import io.kvcluster.proto.kv.BatchPut;
import io.kvcluster.proto.kv.BatchRequest;
import io.kvcluster.proto.kv.BatchResult;
import io.kvcluster.proto.kv.Consistency;
import io.kvcluster.proto.kv.DeleteRequest;
import io.kvcluster.proto.kv.Failure;
import io.kvcluster.proto.kv.GetRequest;
import io.kvcluster.proto.kv.KvServiceGrpc;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.kv.Reason;
import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionAnswers;
import io.kvcluster.proto.kv.SessionRequest;
import io.kvcluster.proto.kv.SessionRequests;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.repair.RepairServiceGrpc;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The client workload for one node of a {@link TrainingRun}. It mostly resembles a busy cluster, and exercises the
 * other paths enough to make their first use fast. A method needs a few thousand calls to be considered hot.
 */
final class TrainingClient {
    private static final int OPERATIONS_PER_ROUND = 16;
    private static final int CALLS = 100;
    private static final long TIMEOUT_SECONDS = 60;
    /** Time limit after which a full workload skips its remaining rounds, so that a busy machine does not delay the build. */
    private static final long MAX_DURATION_SECONDS = 40;

    private static final ByteString VALUE = ByteString.copyFrom(new byte[1024]);

    /**
     * The number of rounds per consistency level. A round has {@link #OPERATIONS_PER_ROUND} operations. The levels share
     * their keys, so the strong level comes last: Raft owns a key after a strong operation.
     */
    private static final List<Phase> PHASES = List.of(
            new Phase(Consistency.QUORUM, 450),
            new Phase(Consistency.EVENTUAL, 50),
            new Phase(Consistency.LOCAL, 20),
            new Phase(Consistency.ONE, 10),
            new Phase(Consistency.ALL, 10),
            new Phase(Consistency.STRONG, 150));

    private record Phase(Consistency level, int rounds) {}

    private final String name;
    private final ManagedChannel channel;
    private final TrainingConnector connector;
    private final String host;
    private final int percent;
    private final Clock clock = SystemEnvironment.systemClock();
    private final long deadlineNanos;
    private long lastId;

    /**
     * @param name the prefix of all keys
     * @param percent the share of the full workload, and of its time limit
     */
    TrainingClient(String name, ManagedChannel channel, TrainingConnector connector, String host, int percent) {
        this.name = name;
        this.channel = channel;
        this.connector = connector;
        this.host = host;
        this.percent = percent;
        this.deadlineNanos = clock.nanos() + TimeUnit.SECONDS.toNanos(MAX_DURATION_SECONDS) * percent / 100;
    }

    void startRepair() {
        var repair = RepairServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .startRepair(RepairRequest.getDefaultInstance());
        check(repair.getRefused().isEmpty(), repair);
    }

    /** @throws IllegalStateException if an operation fails */
    void run() throws InterruptedException, IOException {
        for (Phase part : PHASES) {
            runSession(part);
        }
        runUnaryCalls();
        runHttpRequests();
    }

    /** Sends batched operations over a session, like the Java client. */
    private void runSession(Phase part) throws InterruptedException {
        ResponseCollector responses = new ResponseCollector(part.level);
        StreamObserver<SessionRequests> requests =
                KvServiceGrpc.newStub(channel).session(responses);
        for (int round = 0; continues(round, part.rounds); round++) {
            Map<Long, SessionRequest> open = new HashMap<>();
            for (int i = 0; i < OPERATIONS_PER_ROUND; i++) {
                SessionRequest request = request(part.level, round, i);
                open.put(request.getId(), request);
            }
            while (!open.isEmpty()) {
                requests.onNext(SessionRequests.newBuilder()
                        .addAllRequests(open.values())
                        .build());
                open.keySet().retainAll(responses.awaitResponses(open.size()));
            }
        }
        requests.onCompleted();
    }

    /** The first two iterations of each loop run even after the time limit, so that the classes of writes and reads are loaded. */
    private boolean continues(int completed, int ofFullWorkload) {
        return completed < 2 || (completed * 100 < ofFullWorkload * percent && clock.nanos() - deadlineNanos <= 0);
    }

    /** Even rounds write keys. The next round deletes one in sixteen and reads the others. */
    private SessionRequest request(Consistency level, int round, int i) {
        ByteString key = key("session", round / 2 * OPERATIONS_PER_ROUND + i);
        SessionRequest.Builder request = SessionRequest.newBuilder()
                .setId(++lastId)
                .setDeadlineMillis((int) TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
        if (round % 2 == 0) {
            request.setPut(put(key, level));
        } else if (i == 0) {
            request.setDelete(delete(key, level));
        } else {
            request.setGet(get(key, level));
        }
        return request.build();
    }

    private ByteString key(String kind, int number) {
        return ByteString.copyFromUtf8(name + "/" + kind + "/" + number);
    }

    private static PutRequest put(ByteString key, Consistency level) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(VALUE)
                .setConsistency(level)
                .build();
    }

    private static GetRequest get(ByteString key, Consistency level) {
        return GetRequest.newBuilder().setKey(key).setConsistency(level).build();
    }

    private static DeleteRequest delete(ByteString key, Consistency level) {
        return DeleteRequest.newBuilder().setKey(key).setConsistency(level).build();
    }

    /** Sends unary and batch calls, like gRPC clients in other languages. */
    private void runUnaryCalls() {
        var calls = KvServiceGrpc.newBlockingStub(channel);
        for (int i = 0; continues(i, CALLS); i++) {
            var soon = calls.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            ByteString key = key("call", i);
            Object _ = soon.put(put(key, Consistency.QUORUM));
            Object _ = soon.get(get(key, Consistency.QUORUM));
            Object _ = soon.delete(delete(key, Consistency.QUORUM));
            if (i % OPERATIONS_PER_ROUND == 0) {
                List<BatchResult> results = soon.batch(batch()).getResultsList();
                check(results.stream().noneMatch(BatchResult::hasFailure), results);
            }
        }
    }

    private BatchRequest batch() {
        BatchRequest.Builder batch = BatchRequest.newBuilder().setConsistency(Consistency.QUORUM);
        for (int i = 1; i < OPERATIONS_PER_ROUND; i++) {
            ByteString put = key("batch", i);
            ByteString got = key("session", i);
            ByteString deleted = key("call", i);
            batch.addOperations(BatchOperation.newBuilder()
                            .setPut(BatchPut.newBuilder().setKey(put).setValue(VALUE)))
                    .addOperations(BatchOperation.newBuilder()
                            .setGet(BatchGet.newBuilder().setKey(got)))
                    .addOperations(BatchOperation.newBuilder()
                            .setDelete(BatchDelete.newBuilder().setKey(deleted)));
        }
        return batch.build();
    }

    private void runHttpRequests() throws IOException {
        for (int i = 0; continues(i, CALLS); i++) {
            String key = "/kv/" + name + "-" + i + "?consistency=quorum";
            sendHttp(key, "PUT", "{\"value\":\"value\"}");
            sendHttp(key, "GET", "");
            if (i % OPERATIONS_PER_ROUND == 0) {
                sendHttp(key, "DELETE", "");
                sendHttp(
                        "/batch",
                        "POST",
                        "{\"operations\":[{\"type\":\"PUT\",\"key\":\"" + name + "\",\"value\":\"value\"}]}");
                sendHttp("/health/ready", "GET", "");
            }
        }
        for (String page : List.of("/metrics", "/nodes", "/ring", "/mapping?key=" + name)) {
            sendHttp(page, "GET", "");
        }
    }

    private void sendHttp(String path, String method, String body) throws IOException {
        HttpURLConnection connection = connector.http(host, path);
        connection.setRequestMethod(method);
        if (!body.isEmpty()) {
            connection.setDoOutput(true);
            connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        }
        check(
                connection.getResponseCode() == HttpURLConnection.HTTP_OK,
                method + " " + path + ": " + connection.getResponseCode());
        connection.getInputStream().readAllBytes();
    }

    private static void check(boolean good, Object response) {
        if (!good) {
            throw new IllegalStateException("unexpected response: " + response);
        }
    }

    /** Collects session responses. Every request must succeed. */
    private static final class ResponseCollector implements StreamObserver<SessionAnswers> {
        private static final int MAX_RETRIES = 2_000;
        private static final long PAUSE_MILLIS = 20;

        private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
        /** Below quorum, a read may reach a replica that does not have the key yet. */
        private final boolean mayMiss;

        /** An election can leave the outcome of a strong operation unknown. The requests are idempotent. */
        private final boolean retriesUnknownOutcomes;

        private int refusals;

        ResponseCollector(Consistency level) {
            mayMiss = !Set.of(Consistency.QUORUM, Consistency.ALL, Consistency.STRONG)
                    .contains(level);
            retriesUnknownOutcomes = level == Consistency.STRONG;
        }

        /**
         * Waits for the given number of responses.
         *
         * @return the IDs of the requests to retry
         */
        Set<Long> awaitResponses(int count) throws InterruptedException {
            Set<Long> refused = new HashSet<>();
            for (int i = 0; i < count; i++) {
                Object next = received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                check(next instanceof SessionAnswer, next);
                SessionAnswer answer = (SessionAnswer) next;
                Failure failure = answer.getFailure();
                if (failure.getReason() == Reason.NOT_FOUND) {
                    check(mayMiss, answer);
                } else if (answer.hasFailure()) {
                    boolean retries = failure.getRetryable() || (retriesUnknownOutcomes && !failure.getNotApplied());
                    check(retries && ++refusals <= MAX_RETRIES, answer);
                    refused.add(answer.getId());
                }
            }
            if (!refused.isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
            return refused;
        }

        @Override
        public void onNext(SessionAnswers answers) {
            received.addAll(answers.getAnswersList());
        }

        @Override
        public void onError(Throwable broken) {
            received.add(broken);
        }

        @Override
        public void onCompleted() {}
    }
}
