package io.kvcluster.operator.nodeadmin;

import com.google.common.base.Throwables;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.admin.WatchStatusRequest;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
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

    private final NodeChannels channels;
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

    NodeWatch(NodeChannels channels, InstantSource clock, Executor loop, Duration downAfter, Runnable changed) {
        this.channels = channels;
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

    NodeChannels channels() {
        return channels;
    }

    void downAfter(Duration duration) {
        downAfter = duration;
    }

    /** Called several times per second. */
    void tick() {
        Instant now = clock.instant();
        channels.closeObsolete();
        if (stream != null && stream.channel.grpc().isShutdown()) {
            redial(now);
        }
        if (!now.isBefore(silentSince.plus(downAfter).minus(STATUS_UPDATE_MARGIN))) {
            updateLiveness(Liveness.DOWN, now);
            if (stream != null && !now.isBefore(dialAt.plus(downAfter))) {
                // The stream is open but silent. Reconnect, because a half-open connection never recovers.
                stream.channel.grpc().enterIdle();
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
        redial(clock.instant());
        channels.close();
    }

    private void dial() {
        channels.forCalls().or(channels::forPlaintextStatus).ifPresentOrElse(this::dial, this::onStreamClosed);
    }

    private void dial(NodeChannels.Channel channel) {
        Stream opened = new Stream(channel);
        stream = opened;
        dialAt = clock.instant();
        channel.grpc().resetConnectBackoff();
        NodeAdminServiceGrpc.newStub(channel.grpc()).watchStatus(WatchStatusRequest.getDefaultInstance(), opened);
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
        if (!channels.accepts(report.security())) {
            redial(now);
            onStreamClosed();
            return;
        }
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
        private final NodeChannels.Channel channel;
        private volatile @Nullable ClientCallStreamObserver<WatchStatusRequest> call;
        private volatile boolean responded;

        Stream(NodeChannels.Channel channel) {
            this.channel = channel;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<WatchStatusRequest> requests) {
            call = requests;
        }

        @Override
        public void onNext(NodeStatus status) {
            responded = true;
            NodeReport report = AdminMessages.report(status, channel.tls().isPresent());
            loop.execute(() -> {
                if (stream == this) {
                    onReport(report);
                }
            });
        }

        @Override
        public void onError(Throwable error) {
            boolean connected = Throwables.getCausalChain(error).stream()
                    .noneMatch(cause -> cause instanceof ConnectException || cause instanceof NoRouteToHostException);
            ended(connected && !responded && channel.tls().isPresent());
        }

        @Override
        public void onCompleted() {
            ended(false);
        }

        /** @param tlsFailed whether the node may have started without the security volume */
        private void ended(boolean tlsFailed) {
            loop.execute(() -> {
                if (stream == this) {
                    Optional<NodeChannels.Channel> plaintext =
                            tlsFailed ? channels.forPlaintextStatus() : Optional.empty();
                    plaintext.ifPresentOrElse(NodeWatch.this::dial, NodeWatch.this::onStreamClosed);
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
