package io.kvcluster.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimLoop;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.node.warmup.WarmUp.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarmUpTest implements WarmUp.Host, WarmUp.Workload {
    private final SimWorld world = new SimWorld(1);
    private final SimLoop core = new SimLoop(world, "core", 100);
    private final List<Result> results = new ArrayList<>();
    private boolean clientsWait;
    private boolean awaitsHeartbeat;
    private boolean unlinked;
    private boolean catchingUp;
    private boolean stopping;
    private boolean lacksMemory;
    private int started;
    private boolean done;
    private boolean fast = true;
    private boolean cancelled;
    private Throwable failure;

    @Test
    void theNodeTakesClientsOnceItIsWarmAndHasCaughtUp() {
        catchingUp = true;
        start();
        done = true;
        assertThat(after(10_000)).isEmpty();
        catchingUp = false;
        assertThat(after(100)).containsExactly(Result.WARM);
        assertThat(after(120_000)).hasSize(1);
        assertThat(started).isOne();
    }

    @Test
    void theTimeLimitEndsTheWorkloadAndTheWaitForReplicas() {
        catchingUp = true;
        start();
        assertThat(after(58_000)).isEmpty();
        assertThat(after(1_200)).containsExactly(Result.TIME_LIMIT);
        assertThat(cancelled).isTrue();
    }

    @Test
    void aWorkloadThatLackedTimeIsNotReportedAsWarm() {
        start();
        fast = false;
        done = true;
        assertThat(after(100)).containsExactly(Result.TIME_LIMIT);
    }

    @Test
    void noWorkloadStartsInAnOutage() {
        clientsWait = true;
        catchingUp = true;
        start();
        assertThat(results).containsExactly(Result.OUTAGE);
        assertThat(started).isZero();
    }

    @Test
    void peersThatHaveNotReportedYetAreNoOutage() {
        clientsWait = true;
        awaitsHeartbeat = true;
        start();
        assertThat(results).isEmpty();
        assertThat(started).isZero();

        clientsWait = false;
        awaitsHeartbeat = false;
        assertThat(after(10_000)).isEmpty();
        assertThat(started).isOne();
    }

    @Test
    void peersThatNeverReportAreAnOutage() {
        clientsWait = true;
        awaitsHeartbeat = true;
        start();
        assertThat(after(4_100)).containsExactly(Result.OUTAGE);
        assertThat(started).isZero();
    }

    @Test
    void handshakesThatTimeOutAreNoOutage() {
        clientsWait = true;
        awaitsHeartbeat = true;
        start();
        awaitsHeartbeat = false;
        unlinked = true;
        assertThat(after(8_000)).isEmpty();
        unlinked = false;
        awaitsHeartbeat = true;
        assertThat(after(1_000)).isEmpty();

        awaitsHeartbeat = false;
        clientsWait = false;
        assertThat(after(1_000)).isEmpty();
        assertThat(started).isOne();
    }

    @Test
    void aLateLinkToAPeerThatTakesNoClientsIsAnOutageAtOnce() {
        clientsWait = true;
        unlinked = true;
        start();
        assertThat(after(2_000)).isEmpty();
        unlinked = false;
        assertThat(after(100)).containsExactly(Result.OUTAGE);
    }

    @Test
    void peersThatNeverAnswerAHandshakeAreAnOutage() {
        clientsWait = true;
        unlinked = true;
        start();
        assertThat(after(13_900)).isEmpty();
        assertThat(after(200)).containsExactly(Result.OUTAGE);
    }

    @Test
    void anOutageEndsARunningWarmUp() {
        catchingUp = true;
        start();
        clientsWait = true;
        assertThat(after(100)).containsExactly(Result.OUTAGE);
        assertThat(cancelled).isTrue();
    }

    @Test
    void peersThatSeemDownOnlyBecauseThisNodeStalledAreNoOutage() {
        start();
        core.pause();
        assertThat(after(2_000)).isEmpty();
        clientsWait = true;
        assertThat(after(500)).isEmpty();
        core.resume();
        assertThat(after(1_000)).isEmpty();
        clientsWait = false;
        assertThat(after(5_000)).isEmpty();

        clientsWait = true;
        assertThat(after(100)).containsExactly(Result.OUTAGE);
    }

    @Test
    void aNodeThatKeepsStallingStillEndsItsWarmUpInAnOutage() {
        start();
        core.pause();
        assertThat(after(1_000)).isEmpty();
        clientsWait = true;
        assertThat(after(5_100)).containsExactly(Result.OUTAGE);
    }

    @Test
    void afterAFailureTheNodeStillWaitsForItsReplicas() {
        catchingUp = true;
        start();
        failure = new IllegalStateException("no space left");
        assertThat(after(1_000)).isEmpty();
        catchingUp = false;
        assertThat(after(100)).containsExactly(Result.FAILED);
    }

    @Test
    void aStoppingNodeCancelsTheWorkload() {
        start();
        stopping = true;
        assertThat(after(100)).containsExactly(Result.STOPPED);
        assertThat(cancelled).isTrue();
    }

    @Test
    void theWorkloadYieldsItsMemory() {
        start();
        lacksMemory = true;
        assertThat(after(100)).containsExactly(Result.STOPPED);
        assertThat(cancelled).isTrue();
    }

    @Test
    void noWorkloadStartsWithoutMemory() {
        lacksMemory = true;
        start();
        assertThat(results).containsExactly(Result.STOPPED);
        assertThat(started).isZero();
    }

    private void start() {
        SimLoop loop = new SimLoop(world, "peer", 100);
        loop.post(() -> WarmUp.start(
                loop,
                new SimClock(world),
                Duration.ofSeconds(60),
                this,
                () -> {
                    started++;
                    return this;
                },
                (result, _) -> results.add(result)));
        world.runForMillis(1_000);
    }

    private List<Result> after(long millis) {
        world.runForMillis(millis);
        return results;
    }

    @Override
    public boolean clientsAreWaiting() {
        return clientsWait;
    }

    @Override
    public boolean awaitsFirstHeartbeat() {
        return awaitsHeartbeat;
    }

    @Override
    public boolean isUnlinkedAfterTimeout() {
        return unlinked;
    }

    @Override
    public List<Loop> coreLoops() {
        return List.of(core);
    }

    @Override
    public boolean isCatchingUp() {
        return catchingUp;
    }

    @Override
    public boolean isStopping() {
        return stopping;
    }

    @Override
    public boolean lacksMemory() {
        return lacksMemory;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    public boolean isFast() {
        return fast;
    }

    @Override
    public Throwable failure() {
        return failure;
    }

    @Override
    public void cancel() {
        cancelled = true;
    }
}
