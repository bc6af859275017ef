package io.kvcluster.operator.nodeadmin;

import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.admin.WatchStatusRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Watches the status stream of one pod. All methods except {@link #state} run on the watcher thread.
 *
 * <p>A node is down after two consecutive stream failures, or after no report for downAfter minus {@link #STATUS_UPDATE_MARGIN}.
 * Reconnection waits 0.2 s and then 0.4 s per attempt, so a recovered node is detected within 2 s.
 */
final class NodeWatch {
    static final Duration FIRST_REDIAL = Duration.ofMillis(200);
    static final Duration REDIAL = Duration.ofMillis(400);
    /** Time allowed for a liveness change to reach the KvCluster status. */
    static final Duration STATUS_UPDATE_MARGIN = Duration.ofMillis(500);

    private final ManagedChannel channel;
    private final InstantSource clock;
    private final Executor loop;
    private final Runnable changed;

    private Duration downAfter;
    private Instant silentSince;
    /** When the open stream was dialled, or when to dial the next one. */
    private Instant dialAt;

    private int failures;
    private @Nullable Stream stream;
    private volatile WatchState state;

    NodeWatch(ManagedChannel channel, InstantSource clock, Executor loop, Duration downAfter, Runnable changed) {
        this.channel = channel;
        this.clock = clock;
        this.loop = loop;
        this.downAfter = downAfter;
        this.changed = changed;
        Instant now = clock.instant();
        this.silentSince = now;
        this.dialAt = now;
        this.state = new WatchState(Liveness.UNKNOWN, now, now, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Thread-safe. */
    WatchState state() {
        return state;
    }

    ManagedChannel channel() {
        return channel;
    }

    void downAfter(Duration duration) {
        downAfter = duration;
    }

    /** Called several times per second. */
    void tick() {
        Instant now = clock.instant();
        if (!now.isBefore(silentSince.plus(downAfter).minus(STATUS_UPDATE_MARGIN))) {
            updateLiveness(Liveness.DOWN, now);
            if (stream != null && !now.isBefore(dialAt.plus(downAfter))) {
                // The stream is open but silent. Reconnect, because a half-open connection never recovers.
                channel.enterIdle();
                redial(now);
            }
        }
        if (stream == null && !now.isBefore(dialAt)) {
            dial();
        }
    }

    void acknowledged(Publication publication) {
        state = new WatchState(
                state.liveness(),
                state.since(),
                state.steadySince(),
                state.lastReportAt(),
                state.report(),
                Optional.of(publication));
        changed.run();
    }

    void close() {
        channel.shutdownNow();
    }

    private void dial() {
        Stream opened = new Stream();
        stream = opened;
        dialAt = clock.instant();
        channel.resetConnectBackoff();
        NodeAdminServiceGrpc.newStub(channel).watchStatus(WatchStatusRequest.getDefaultInstance(), opened);
    }

    private void redial(Instant now) {
        if (stream != null) {
            stream.cancel();
            stream = null;
        }
        dialAt = now;
    }

    private void onReport(NodeReport report) {
        Instant now = clock.instant();
        silentSince = now;
        failures = 0;
        boolean differs = state.report()
                .map(before -> !before.withoutLoad().equals(report.withoutLoad()))
                .orElse(true);
        boolean steady = state.report().filter(report::hasSameElectionInputsAs).isPresent();
        state = new WatchState(
                state.liveness(),
                state.since(),
                steady ? state.steadySince() : now,
                Optional.of(now),
                Optional.of(report),
                state.acknowledged());
        if (!updateLiveness(Liveness.UP, now) && differs) {
            changed.run();
        }
    }

    private void onStreamClosed() {
        Instant now = clock.instant();
        failures++;
        stream = null;
        dialAt = now.plus(failures < 2 ? FIRST_REDIAL : REDIAL);
        if (failures >= 2) {
            updateLiveness(Liveness.DOWN, now);
        }
    }

    private boolean updateLiveness(Liveness liveness, Instant now) {
        if (state.liveness() == liveness) {
            return false;
        }
        state = new WatchState(liveness, now, now, state.lastReportAt(), state.report(), state.acknowledged());
        changed.run();
        return true;
    }

    /** Forwards messages from gRPC threads to the watcher thread, and ignores them once the stream is abandoned. */
    private final class Stream implements ClientResponseObserver<WatchStatusRequest, NodeStatus> {
        private volatile @Nullable ClientCallStreamObserver<WatchStatusRequest> call;

        @Override
        public void beforeStart(ClientCallStreamObserver<WatchStatusRequest> requests) {
            call = requests;
        }

        @Override
        public void onNext(NodeStatus status) {
            NodeReport report = AdminMessages.report(status);
            loop.execute(() -> {
                if (stream == this) {
                    onReport(report);
                }
            });
        }

        @Override
        public void onError(Throwable error) {
            ended();
        }

        @Override
        public void onCompleted() {
            ended();
        }

        private void ended() {
            loop.execute(() -> {
                if (stream == this) {
                    onStreamClosed();
                }
            });
        }

        private void cancel() {
            ClientCallStreamObserver<WatchStatusRequest> open = call;
            if (open != null) {
                open.cancel("timed out waiting for a status report", null);
            }
        }
    }
}
