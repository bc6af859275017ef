package io.kvcluster.e2e.chaos;

import com.google.protobuf.ByteString;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.e2e.chaos.ClusterHealth.Shape;
import io.kvcluster.e2e.chaos.Violation.Guarantee;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Digests;
import io.kvcluster.e2e.cluster.KeyListing;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.DiskFaults;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.history.HistoryChecker;
import io.kvcluster.proto.ring.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** Runs drills on one cluster. Each drill writes new keys, injects its fault, stops it, and ends with a {@link RecoveryCheck}. */
final class DrillFaults {
    /** The time for each step that must succeed before or during a fault. */
    private static final Duration STEP = Duration.ofSeconds(30 * Settings.slowness());

    private static final int KEYS = 24;

    private final DrillCluster kind;
    private final Cluster cluster;
    private final Target target;
    private final DiskFaults disks;
    private final ClusterHealth health;
    private final KvClient client;
    private final Random random;
    private final Ledger ledger = new Ledger();
    /** The violations of the current drill. */
    private final List<Violation> violations = new ArrayList<>();

    private int batches;

    DrillFaults(DrillCluster kind, Cluster cluster, KvClient client, Random random) {
        this.kind = kind;
        this.cluster = cluster;
        this.target = cluster.target();
        this.disks = target.diskFaults().orElseThrow();
        this.health = new ClusterHealth(cluster);
        this.client = client;
        this.random = random;
        cluster.podNames().forEach(disks::trackUnsyncedWrites);
    }

    Drill.Result run(Drill drill) {
        violations.clear();
        List<String> victims = switch (drill) {
            case POWER_LOSS_OF_SOME, LOG_DAMAGE_ON_SOME -> somePods();
            case POWER_LOSS_OF_ALL, LOG_DAMAGE_ON_ALL, ALL_DISKS_FULL -> cluster.podNames();
            case QUORUM_CHANGE -> List.of(follower());
        };
        RecoveryCheck.Result recovery;
        try {
            recovery = switch (drill) {
                case POWER_LOSS_OF_SOME -> powerLossUnderLoad(victims);
                case POWER_LOSS_OF_ALL -> powerLoss(victims);
                case LOG_DAMAGE_ON_SOME, LOG_DAMAGE_ON_ALL -> logDamage(victims);
                case ALL_DISKS_FULL -> fullDisks(victims);
                case QUORUM_CHANGE -> quorumChange(victims.getFirst());
            };
        } catch (KeySweep.Expired expired) {
            violations.add(new Violation(Guarantee.SERVICE_RESTORED, "outside the fault: " + expired.getMessage()));
            recovery = new RecoveryCheck.Result(0, Duration.ZERO, false, 0, List.of());
        }
        violations.addAll(recovery.violations());
        return new Drill.Result(
                kind,
                drill,
                victims,
                new RecoveryCheck.Result(
                        recovery.keys(), recovery.took(), recovery.forced(), recovery.lostWrites(), violations));
    }

    /** A random subset that is neither empty nor complete. */
    private List<String> somePods() {
        List<String> pods = new ArrayList<>(cluster.podNames());
        Collections.shuffle(pods, random);
        return pods.stream().limit(random.nextInt(1, pods.size())).sorted().toList();
    }

    private String follower() {
        String leader = cluster.status().map(KvClusterStatus::leader).orElse("");
        String preferred = cluster.ring().orElseThrow().primary(0).getName();
        List<String> followers = cluster.podNames().stream()
                .filter(pod ->
                        !kind.isSingleLeader() || !List.of(leader, preferred).contains(pod))
                .toList();
        return followers.get(random.nextInt(followers.size()));
    }

    /** Strong operations are in flight during the power cut, and their history must be linearizable across it. */
    private RecoveryCheck.Result powerLossUnderLoad(List<String> victims) {
        TrafficPlan plan = new TrafficPlan(
                        kind.clusterName(), 4, 16, Duration.ofMillis(40), Level.STRONG, Duration.ofSeconds(5), 50, 5)
                .withCompareAndSet(30);
        try (Traffic traffic = Traffic.start(cluster, plan)) {
            traffic.awaitMore(100, STEP);
            RecoveryCheck.Result recovery = powerLoss(victims);
            HistoryChecker.linearizable()
                    .check(traffic.stop().history())
                    .verdicts()
                    .forEach((check, verdict) -> {
                        if (!verdict.holds()) {
                            violations.add(new Violation(Guarantee.LINEARIZABLE, check + ": " + verdict));
                        }
                    });
            return recovery;
        }
    }

    /** Raft entries are always synced. Other writes may be lost if every replica that acknowledged them lost power. */
    private RecoveryCheck.Result powerLoss(List<String> victims) {
        write(Level.STRONG);
        List<String> unsynced = write(Level.QUORUM);
        disks.cutPower(victims);
        if (!kind.isSingleLeader() && victims.size() >= kind.majority()) {
            ledger.mayLose(unsynced);
        }
        victims.forEach(target::startNode);
        return check(DataLoss.NONE);
    }

    /** Damages the Raft entry and the record of one strong write. All replicas have stored every write before, so no other one may be lost. */
    private RecoveryCheck.Result logDamage(List<String> victims) {
        write(Level.QUORUM);
        List<String> key = List.of("damaged-" + batches);
        String marker = "value to be damaged " + batches + ".";
        sweep().put(key, marker, Level.STRONG);
        ledger.acknowledged(key.getFirst(), marker);
        // Damage at the very end of a log looks like an interrupted write. Synced writes after the marker make it
        // corruption.
        for (int round = 0; round < 2; round++) {
            awaitEqualReplicas();
            write(Level.STRONG);
        }
        awaitEqualReplicas();
        victims.forEach(target::killNode);
        for (String pod : victims) {
            if (disks.damageLog(pod, marker) == 0) {
                throw new IllegalStateException("the log of " + pod + " does not contain \"" + marker + "\"");
            }
        }
        DataLoss loss = DataLoss.of(victims.size(), kind.replicas(), kind.raftWriteQuorum());
        if (loss == DataLoss.ALL_REPLICAS) {
            ledger.mayLose(key);
        }
        victims.forEach(target::startNode);
        return check(loss);
    }

    private void awaitEqualReplicas() {
        List<String> stores = cluster.ring().orElseThrow().members().stream()
                .map(Member::getStoreId)
                .toList();
        // A new client has the current address of every member, also of one that no request has needed since its
        // restart.
        try (KvClient current = cluster.connect()) {
            Digests digests = new Digests(current, stores);
            Digests.Comparison comparison = digests.awaitEqual(stores.size(), STEP);
            if (!comparison.differing().isEmpty()) {
                throw new KeySweep.Expired("the replicas differ: " + comparison);
            }
            sweep().await(() -> unstoredKeys(current, digests));
        }
    }

    /**
     * Replicas store Raft writes with a delay, and are also equal while none of them has stored the latest ones. Counting
     * keys suffices, because {@link #write} never overwrites one.
     */
    private static String unstoredKeys(KvClient client, Digests digests) {
        KvClient.Answer<List<ByteString>> answer = KeyListing.of(client, "", STEP);
        if (!(answer instanceof KvClient.Answer.Got(List<ByteString> keys))) {
            return "the listing failed: " + answer;
        }
        long listed = keys.size();
        List<Long> stored = digests.storedKeys();
        return Set.copyOf(stored).equals(Set.of(listed))
                ? ""
                : "the members store " + stored + " of " + listed + " keys";
    }

    /** Keys of Raft groups and other keys must be readable and deletable at every level while no disk has space. */
    private RecoveryCheck.Result fullDisks(List<String> pods) {
        List<String> keys = new ArrayList<>(write(Level.STRONG));
        keys.addAll(write(Level.QUORUM));
        awaitEqualReplicas(); // the repair after the previous drill needs space
        pods.forEach(target::fillDisk);
        duringFault(() -> {
            KeySweep sweep = sweep();
            sweep.await(() -> cluster.nodes().stream().allMatch(DrillFaults::isFull) ? "" : "not every disk is full");
            for (int i = 0; i < KeySweep.LEVELS.size(); i++) {
                Level level = KeySweep.LEVELS.get(i);
                sweep.get(ledger.keys(), level);
                List<String> share = IntStream.iterate(i, at -> at < keys.size(), at -> at + KeySweep.LEVELS.size())
                        .mapToObj(keys::get)
                        .toList();
                // If a delete fails, its outcome may be unknown.
                ledger.mayChange(share, Ledger.ABSENT);
                sweep.delete(share, level);
                share.forEach(key -> ledger.acknowledged(key, Ledger.ABSENT));
            }
        });
        pods.forEach(target::freeDisk);
        return check(DataLoss.NONE);
    }

    private static boolean isFull(NodeClient node) {
        return node.metrics().named("kvstore_disk_full").contains(1.0);
    }

    /**
     * With a single leader, lowering the write quorum from 3 to 2 must restore writes while a follower is down. Without one, a remaining
     * majority must continue to serve. In both modes the change must complete when the member returns.
     */
    private RecoveryCheck.Result quorumChange(String victim) {
        int replicas = kind.replicas();
        if (kind.isSingleLeader()) {
            cluster.patchSpec("{\"quorums\": {\"write\": 3}}");
            awaitShape(new Shape(replicas, replicas, 1, 3));
        }
        write(Level.STRONG);
        write(Level.QUORUM);
        target.killNode(victim);
        Shape wanted = kind.isSingleLeader()
                ? new Shape(replicas, replicas, 1, 2)
                : new Shape(replicas, replicas, replicas, 1);
        cluster.patchSpec("{\"quorums\": {\"read\": %d, \"write\": %d}}".formatted(wanted.read(), wanted.write()));
        duringFault(() -> {
            sweep().await(() -> cluster.currentStatus().isPresent() ? "" : "the operator has not seen the change");
            if (replicas > kind.majority()) {
                sweep().get(write(Level.QUORUM), Level.STRONG);
            }
        });
        target.startNode(victim);
        RecoveryCheck.Result recovery = check(DataLoss.NONE);
        if (recovery.violations().isEmpty()) {
            awaitShape(wanted);
        }
        return recovery;
    }

    private void awaitShape(Shape shape) {
        new KeySweep(client, RecoveryCheck.BOUND, () -> {})
                .await(() -> health.hasShape(shape) ? "" : "the quorum change is incomplete: " + health.flaws(shape));
    }

    private void duringFault(Runnable requests) {
        try {
            requests.run();
        } catch (KeySweep.Expired expired) {
            violations.add(new Violation(Guarantee.SERVICE_DURING_DRILLS, expired.getMessage()));
        }
    }

    private RecoveryCheck.Result check(DataLoss loss) {
        return RecoveryCheck.run(cluster, client, ledger, loss);
    }

    /** Writes new keys, and returns them. */
    private List<String> write(Level level) {
        String batch = level.label() + "-" + batches++;
        List<String> keys =
                IntStream.range(0, KEYS).mapToObj(i -> batch + "-" + i).toList();
        sweep().put(keys, batch, level);
        keys.forEach(key -> ledger.acknowledged(key, batch));
        return keys;
    }

    private KeySweep sweep() {
        return new KeySweep(client, STEP, () -> {});
    }
}
