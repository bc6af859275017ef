package io.kvcluster.node.admin;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvcluster.node.membership.AddressBook;
import io.kvcluster.node.membership.RingDecision;
import io.kvcluster.node.membership.RingKeeper;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.admin.AddressHint;
import io.kvcluster.proto.admin.FetchRingRequest;
import io.kvcluster.proto.admin.FetchRingResponse;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.admin.PushRingRequest;
import io.kvcluster.proto.admin.PushRingResponse;
import io.kvcluster.proto.admin.PushRingResponse.Verdict;
import io.kvcluster.proto.admin.WatchStatusRequest;
import io.kvcluster.proto.repair.RepairRequest;
import io.kvcluster.proto.repair.RepairResponse;
import io.kvcluster.ring.Ring;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Implements the admin API for the operator. Calls arrive on transport threads; status watchers are served from one
 * event loop.
 */
public final class NodeAdminService extends NodeAdminServiceGrpc.NodeAdminServiceImplBase {
    /** Maximum concurrent status watchers: enough for two operator replicas, their restarts and manual use. */
    static final int MAX_WATCHERS = 32;

    static final int MAX_ADDRESS_HINTS = 1_024;
    static final long POLL_INTERVAL_NANOS = 100_000_000;
    /** A report is sent on every tenth poll even if nothing has changed. */
    private static final int POLLS_PER_REPORT = 10;

    private static final Pattern STORE_ID = Pattern.compile("[0-9a-f]{16}");
    private static final Pattern ADDRESS = Pattern.compile("[A-Za-z0-9\\[][-.:A-Za-z0-9_\\[\\]]{0,252}");

    private final RingKeeper keeper;
    private final AddressBook addresses;
    private final Loop loop;
    private final Supplier<NodeStatus> status;
    private final Supplier<?> progress;
    private final Function<RepairRequest, RepairResponse> repairs;
    private final Set<ServerCallStreamObserver<NodeStatus>> watchers = new LinkedHashSet<>();
    private boolean reporting;
    private int pollsSinceReport;
    private @Nullable Object lastReportedProgress;

    /**
     * @param loop the only thread that accesses the watchers
     * @param status builds a status report; called on {@code loop} and must not block
     * @param progress a snapshot of rebalance progress, whose change triggers an early report; called on {@code loop}
     *     and must not block
     * @param repairs handles repair requests; called on any thread and must not block
     */
    public NodeAdminService(
            RingKeeper keeper,
            AddressBook addresses,
            Loop loop,
            Supplier<NodeStatus> status,
            Supplier<?> progress,
            Function<RepairRequest, RepairResponse> repairs) {
        this.keeper = keeper;
        this.addresses = addresses;
        this.loop = loop;
        this.status = status;
        this.progress = progress;
        this.repairs = repairs;
    }

    @Override
    public void pushRing(PushRingRequest request, StreamObserver<PushRingResponse> caller) {
        // With a cancel handler, gRPC drops the response instead of throwing if the caller cancels before the ring is
        // durable.
        ((ServerCallStreamObserver<PushRingResponse>) caller).setOnCancelHandler(() -> {});
        Map<String, String> hints = new HashMap<>();
        String error = validateAndCollectHints(request, hints);
        if (!error.isEmpty()) {
            respond(caller, response(Verdict.INVALID, error));
            return;
        }
        addresses.update(hints);
        keeper.offer(request.getRing(), "the operator", decision -> respond(caller, response(decision)));
    }

    /**
     * Validates the request and collects its address hints. Returns an error message, or an empty string if it is
     * valid.
     */
    private static String validateAndCollectHints(PushRingRequest request, Map<String, String> hints) {
        if (!request.hasRing()) {
            return "ring is required";
        }
        if (request.getHintsCount() > MAX_ADDRESS_HINTS) {
            return "hints has " + request.getHintsCount() + " entries, more than " + MAX_ADDRESS_HINTS;
        }
        for (int i = 0; i < request.getHintsCount(); i++) {
            AddressHint hint = request.getHints(i);
            if (!STORE_ID.matcher(hint.getStoreId()).matches()) {
                return "hints[" + i + "].store_id \"" + hint.getStoreId() + "\" is not 16 lower-case hex digits";
            }
            if (!ADDRESS.matcher(hint.getAddress()).matches()) {
                return "hints[" + i + "].address \"" + hint.getAddress() + "\" is not a host name or address";
            }
            hints.put(hint.getStoreId(), hint.getAddress());
        }
        return "";
    }

    private PushRingResponse response(RingDecision decision) {
        return switch (decision) {
            case RingDecision.Adopted adopted -> response(Verdict.ACCEPTED, "");
            case RingDecision.AlreadyCurrent known -> response(Verdict.ACCEPTED, "");
            case RingDecision.Refused(RingDecision.Cause cause, String why) -> response(verdictOf(cause), why);
        };
    }

    private static Verdict verdictOf(RingDecision.Cause cause) {
        return switch (cause) {
            case OLDER -> Verdict.OLDER;
            case FORK -> Verdict.FORK;
            case OTHER_CLUSTER -> Verdict.OTHER_CLUSTER;
            case INVALID, NOT_NAMED -> Verdict.INVALID;
            case NOT_READY -> Verdict.NOT_READY;
        };
    }

    private PushRingResponse response(Verdict verdict, String message) {
        Ring now = keeper.current();
        return PushRingResponse.newBuilder()
                .setVerdict(verdict)
                .setMessage(message)
                .setEpoch(now == null ? 0 : now.epoch())
                .setHash(now == null ? "" : now.hash())
                .build();
    }

    @Override
    public void fetchRing(FetchRingRequest request, StreamObserver<FetchRingResponse> caller) {
        Ring now = keeper.current();
        FetchRingResponse.Builder response = FetchRingResponse.newBuilder();
        if (now != null) {
            response.setRing(now.table());
        }
        respond(caller, response.build());
    }

    @Override
    public void watchStatus(WatchStatusRequest request, StreamObserver<NodeStatus> caller) {
        ServerCallStreamObserver<NodeStatus> watcher = (ServerCallStreamObserver<NodeStatus>) caller;
        watcher.setOnCancelHandler(() -> loop.post(() -> watchers.remove(watcher)));
        loop.post(() -> admit(watcher));
    }

    private void admit(ServerCallStreamObserver<NodeStatus> watcher) {
        if (watcher.isCancelled()) {
            return;
        }
        if (watchers.size() >= MAX_WATCHERS) {
            watcher.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription("WatchStatus has reached its limit of " + MAX_WATCHERS + " watchers")
                    .asRuntimeException());
            return;
        }
        watchers.add(watcher);
        watcher.onNext(status.get());
        if (!reporting) {
            reporting = true;
            pollsSinceReport = 0;
            lastReportedProgress = progress.get();
            loop.schedule(POLL_INTERVAL_NANOS, this::pollProgress);
        }
    }

    /**
     * Polls for progress and reports changes early. Each step of a rebalance waits for status reports, so a one-second
     * interval would dominate its duration.
     */
    private void pollProgress() {
        if (watchers.isEmpty()) {
            reporting = false;
            return;
        }
        loop.schedule(POLL_INTERVAL_NANOS, this::pollProgress);
        Object now = progress.get();
        if (++pollsSinceReport >= POLLS_PER_REPORT || !now.equals(lastReportedProgress)) {
            pollsSinceReport = 0;
            lastReportedProgress = now;
            broadcastStatus();
        }
    }

    @Override
    public void repair(RepairRequest request, StreamObserver<RepairResponse> caller) {
        ((ServerCallStreamObserver<RepairResponse>) caller).setOnCancelHandler(() -> {});
        respond(caller, repairs.apply(request));
    }

    /** Sends one report to all watchers. A slow watcher skips reports and receives a later one. */
    private void broadcastStatus() {
        NodeStatus now = status.get();
        for (ServerCallStreamObserver<NodeStatus> watcher : watchers) {
            if (!watcher.isCancelled() && watcher.isReady()) {
                watcher.onNext(now);
            }
        }
    }

    private static <T> void respond(StreamObserver<T> caller, T response) {
        caller.onNext(response);
        caller.onCompleted();
    }
}
