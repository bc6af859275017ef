package io.kvcluster.e2e.chaos;

import io.kvcluster.e2e.traffic.FaultInterval;
import io.kvcluster.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** Injects one node fault at a time, with a short pause after each, until the run is over. */
final class NodeLane implements Runnable {
    private static final Duration QUIET = Duration.ofSeconds(2);
    /** The minimum time for which probes are written, so that an instantaneous fault is measured too. */
    private static final Duration MIN_OBSERVATION = Duration.ofSeconds(3);

    private final ChaosState state;
    private final FaultInjector injector;
    private final Probes probes;

    NodeLane(ChaosState state, FaultInjector injector, Probes probes) {
        this.state = state;
        this.injector = injector;
        this.probes = probes;
    }

    @Override
    public void run() {
        ChaosState.sleep(QUIET);
        while (!state.isOver()) {
            state.withNodeLock(this::injectNextFault);
            state.progress.setFault("");
            ChaosState.sleep(QUIET);
        }
    }

    private void injectNextFault() {
        if (!state.awaitHealthy("the previous fault") || state.isOver()) {
            return;
        }
        AtomicReference<Chosen> chosen = new AtomicReference<>();
        state.withApi(() -> chosen.set(choose()));
        breakNode(chosen.get());
    }

    private record Chosen(Ring ring, FaultKind kind, FaultInjector.Victim victim) {}

    private Chosen choose() {
        Ring ring = state.cluster.ring().orElseThrow();
        FaultKind kind = injector.nextKind(ring);
        return new Chosen(ring, kind, injector.victim(kind, ring));
    }

    private void breakNode(Chosen chosen) {
        FaultKind kind = chosen.kind();
        FaultInjector.Victim victim = chosen.victim();
        String what = kind.label() + " " + victim.name();
        state.progress.setFault(what);
        Probes.Trace trace = probes.begin();
        Optional<FaultInterval> fault = injector.injectAndTime(kind, victim);
        if (fault.isPresent()) {
            long rest =
                    MIN_OBSERVATION.toNanos() - (System.nanoTime() - fault.get().fromNanos());
            if (rest > 0) {
                ChaosState.sleep(Duration.ofNanos(rest));
            }
        }
        probes.end();
        state.progress.setFault("after " + what);
        if (!state.awaitHealthy(what) || fault.isEmpty()) {
            return;
        }
        Duration whole = Duration.ofNanos(System.nanoTime() - fault.get().toNanos());
        Set<String> keys = hotKeysOf(chosen.ring(), victim.pods());
        state.recordFault(
                kind,
                () -> new InjectedFault(
                        kind,
                        victim.name(),
                        keys,
                        fault.get(),
                        new InjectedFault.Recovery(Optional.of(whole), trace.timeToEqual())));
    }

    /** Returns the hot keys whose primary is one of these pods. */
    private static Set<String> hotKeysOf(Ring ring, List<String> pods) {
        Set<String> keys = new HashSet<>();
        for (String key : Populations.hotKeys()) {
            int partition = ring.partitionOf(key.getBytes(StandardCharsets.UTF_8));
            if (pods.contains(ring.primary(partition).getName())) {
                keys.add(key);
            }
        }
        return keys;
    }
}
