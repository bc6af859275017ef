package io.kvcluster.node.repair;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.NodeCore;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.consensus.GroupEvents;
import io.kvcluster.node.consensus.GroupSettings;
import io.kvcluster.node.coordinator.OperationEvents;
import io.kvcluster.node.coordinator.OperationSettings;
import io.kvcluster.node.feed.FeedSettings;
import io.kvcluster.node.link.LinkSettings;
import io.kvcluster.node.membership.Readiness;
import io.kvcluster.node.peer.PeerConfig;
import io.kvcluster.node.replica.ReplicaEvents;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimEnvironment;
import io.kvcluster.node.seams.SimNetwork;
import io.kvcluster.node.seams.SimWorld;
import io.kvcluster.node.seams.SimulatedDisk;
import io.kvcluster.node.storage.StoreConfig;
import io.kvcluster.node.storage.StoreListener;
import io.kvcluster.node.storage.hints.HintBounds;
import io.kvcluster.node.storage.index.IndexFactory;
import io.kvcluster.node.storage.log.CompactionBounds;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.change.RingChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of production nodes in virtual time, for scripted tests that stop and restart nodes. The seed determines
 * the run.
 */
final class RepairCluster {
    static final int PARTITIONS = 8;
    private static final int SEGMENT = 64 << 10;

    final SimWorld world;
    final SimNetwork<PeerFrame> network;
    final List<Machine> machines = new ArrayList<>();
    final Counts counts = new Counts();
    RepairConfig config = RepairConfigs.QUICK;
    HintBounds hints = HintBounds.DEFAULT;
    NodeComponents components = NodeComponents.PRODUCTION;
    long cacheBytes = 4 << 20;
    private @Nullable Ring ring;

    RepairCluster(long seed, int size) {
        world = new SimWorld(seed);
        network = new SimNetwork<>(world);
        IntStream.range(0, size).forEach(i -> machines.add(new Machine("node-" + i)));
    }

    /** Boots all nodes and installs the initial ring. */
    RepairCluster start() {
        machines.forEach(Machine::boot);
        List<RingChange.NewMember> members = machines.stream()
                .map(machine -> new RingChange.NewMember(
                        machine.name, machine.storeId(), 1, machine.name, "zone-" + machine.name))
                .toList();
        RingChange.Result first = RingChange.first(new RingChange.InitialRing(
                "test",
                "00000000-0000-4000-8000-000000000001",
                members,
                machines.size(),
                machines.size() / 2 + 1,
                machines.size() / 2 + 1,
                PARTITIONS,
                Defaults.newBuilder()
                        .setConsistency("eventual")
                        .setConflictResolution("LastWriterWins")
                        .setDurability("Fsync")
                        .build()));
        Ring made = ((RingChange.Created) first).ring();
        ring = made;
        machines.forEach(machine -> machine.core().keeper().offer(made.table(), "the test", decision -> {}));
        world.runUntil(
                "all nodes see each other", 10_000, () -> machines.stream().allMatch(this::seesAll));
        world.runForMillis(5_000); // Lets duplicate connections, dialled from both sides, settle.
        return this;
    }

    boolean seesAll(Machine machine) {
        return machine.core != null
                && machine.core.keeper().current() != null
                && machines.stream().allMatch(other -> machine.core.peers().isUp(other.storeId()));
    }

    /** A simulated machine with a disk, a clock and one node process. */
    final class Machine {
        final String name;
        final SimClock clock = new SimClock(world);
        SimulatedDisk disk;
        boolean warmingUp;
        private int boots;
        private @Nullable SimEnvironment environment;
        private String storeId = "";

        @Nullable NodeCore core;

        Machine(String name) {
            this.name = name;
            this.disk = new SimulatedDisk(world.newRandom(name + " disk"));
        }

        void boot() {
            boots++;
            environment = new SimEnvironment(world, clock, disk, name + "#" + boots, "", thrown -> {
                throw new AssertionError(name + " has exited", thrown);
            });
            try {
                NodeCore made = new NodeCore(
                        new NodeCore.Dependencies(environment, IndexFactory.of(4 << 10, 64 << 20), network.join(name)),
                        new NodeCore.Settings(
                                name,
                                name,
                                2,
                                new StoreConfig(
                                        PARTITIONS,
                                        new Durability.Fsync(),
                                        SEGMENT,
                                        16 << 10,
                                        4_096,
                                        8 << 20,
                                        cacheBytes,
                                        0,
                                        1,
                                        4_096,
                                        hints,
                                        CompactionBounds.DEFAULT),
                                PeerConfig.defaults(),
                                OperationSettings.DEFAULT,
                                config,
                                GroupSettings.DEFAULT,
                                FeedSettings.DEFAULT,
                                LinkSettings.DEFAULT),
                        components,
                        new NodeCore.Listeners(
                                StoreListener.NONE,
                                new NoOpEvents(),
                                new NoOpEvents(),
                                counts,
                                GroupEvents.NONE,
                                membership -> {}),
                        new Readiness() {
                            @Override
                            public boolean ready() {
                                return true;
                            }

                            @Override
                            public boolean warmingUp() {
                                return warmingUp;
                            }
                        });
                made.start();
                core = made;
                storeId = made.store().identity().storeIdText();
            } catch (StoreException | IOException broken) {
                throw new AssertionError(name + " cannot start", broken);
            }
        }

        NodeCore core() {
            NodeCore present = core;
            if (present == null) {
                throw new AssertionError(name + " is down");
            }
            return present;
        }

        String storeId() {
            return storeId;
        }

        /** Simulates kill -9. Written data stays on the disk. */
        void kill() {
            core = null;
            environment.kill();
            network.kill(name);
            disk.onProcessExit();
        }

        List<Long> roots() {
            return core().replicas().stream()
                    .map(replica -> replica.repair().isTreeReady()
                            ? replica.repair().tree().root()
                            : -1)
                    .toList();
        }

        /** Returns the store's key count, after waiting for the report that is published once per second. */
        long keys() {
            world.runForMillis(1_500);
            return core().store().report().keys();
        }

        /**
         * Reads the key at level local. Returns empty if the key is absent, or the outcome as text if the read fails.
         */
        Optional<String> readLocal(String key) {
            Outcome outcome =
                    run(this, new Command.Get(Key.of(key), RequestContexts.of(ConsistencyLevel.LOCAL, deadline())));
            return outcome instanceof Outcome.Read read
                    ? read.siblings().stream()
                            .findFirst()
                            .map(version -> new String(version.value(), java.nio.charset.StandardCharsets.UTF_8))
                    : Optional.of(outcome.toString());
        }
    }

    long deadline() {
        return world.nanos() + 1_000_000_000;
    }

    /** Runs one command to completion. */
    Outcome run(Machine at, Command command) {
        Outcome[] got = new Outcome[1];
        at.core().clients().handle(command, outcome -> got[0] = outcome);
        world.runUntil("an outcome of " + command, 5_000, () -> got[0] != null);
        return got[0];
    }

    Outcome put(Machine at, String key, byte[] value, ConsistencyLevel level) {
        return run(at, new Command.Put(Key.of(key), value, new byte[0], 0, RequestContexts.of(level, deadline())));
    }

    Outcome delete(Machine at, String key, ConsistencyLevel level) {
        return run(at, new Command.Delete(Key.of(key), new byte[0], RequestContexts.of(level, deadline())));
    }

    /**
     * Writes the keys in batches of 50.
     *
     * @return total size of the keys and values in bytes
     */
    long load(Machine at, String prefix, int from, int to, int valueBytes) {
        int[] ended = new int[1];
        long bytes = 0;
        for (int i = from; i < to; i++) {
            String key = prefix + i;
            byte[] value = new byte[valueBytes];
            world.newRandom(key + world.nanos()).nextBytes(value);
            bytes += key.length() + valueBytes;
            at.core()
                    .clients()
                    .handle(
                            new Command.Put(
                                    Key.of(key),
                                    value,
                                    new byte[0],
                                    0,
                                    RequestContexts.of(ConsistencyLevel.EVENTUAL, deadline())),
                            outcome -> {
                                if (!(outcome instanceof Outcome.Applied)) {
                                    throw new AssertionError(key + ": " + outcome);
                                }
                                ended[0]++;
                            });
            if (i % 50 == 49 || i == to - 1) {
                int want = i - from + 1;
                world.runUntil("writes end", 5_000, () -> ended[0] == want);
            }
        }
        return bytes;
    }

    Machine machine(int number) {
        return machines.get(number);
    }

    /** Flips a bit in the oldest sealed segment and deletes that segment's index file. The process must be down. */
    void damage(Machine machine) {
        String sealed = segments(machine).getFirst();
        machine.disk.flipBit(sealed, 20_000, 3);
        try {
            machine.disk.delete(sealed.replace(".seg", ".hints"));
        } catch (IOException absent) {
            throw new AssertionError(absent);
        }
    }

    /** Returns the segment paths, oldest first. */
    List<String> segments(Machine machine) {
        return machine.disk.list("log").stream()
                .filter(name -> name.endsWith(".seg"))
                .sorted()
                .map(name -> "log/" + name)
                .toList();
    }

    boolean replicasEqual() {
        List<Long> first = machines.getFirst().roots();
        return !first.contains(-1L)
                && machines.stream().allMatch(machine -> machine.roots().equals(first));
    }

    void runUntilReplicasEqual(long withinMillis) {
        world.runUntil("replicas are equal", withinMillis, this::replicasEqual);
    }

    /** Counts repair events across all nodes and restarts. */
    static final class Counts implements RepairEvents {
        final Map<SessionOutcome, Integer> sessions = new TreeMap<>();
        int hintsStored;
        int hintsReplayed;
        int hintsDropped;
        int keysRepaired;
        long bytes;
        int collected;
        int losses;
        int corruptRepaired;
        int damagedLost;
        long scrubbed;
        int scrubbedDamaged;

        @Override
        public void hintStored() {
            hintsStored++;
        }

        @Override
        public void hintReplayed() {
            hintsReplayed++;
        }

        @Override
        public void hintDropped() {
            hintsDropped++;
        }

        @Override
        public void sessionEnded(SessionOutcome end) {
            sessions.merge(end, 1, Integer::sum);
        }

        @Override
        public void keyRepaired() {
            keysRepaired++;
        }

        @Override
        public void bytesTransferred(int moved) {
            bytes += moved;
        }

        @Override
        public void tombstonesCollected(int keys) {
            collected += keys;
        }

        @Override
        public void possibleLoss() {
            losses++;
        }

        @Override
        public void corruptRecordRepaired() {
            corruptRepaired++;
        }

        @Override
        public void damagedRecordLost() {
            damagedLost++;
        }

        @Override
        public void scrubbed(int records, long bytes, int damaged) {
            scrubbed += records;
            scrubbedDamaged += damaged;
        }
    }

    private static final class NoOpEvents implements OperationEvents, ReplicaEvents {
        @Override
        public void finished(ConsistencyLevel level, Kind kind, Outcome outcome, long nanos) {}

        @Override
        public void quorumFailed(Kind kind) {}

        @Override
        public void readRepaired(int replicas) {}

        @Override
        public void overloaded() {}

        @Override
        public void discarded(int siblings) {}

        @Override
        public void manySiblings(int siblings) {}

        @Override
        public void dotReused() {
            throw new AssertionError("a dot was used for two values");
        }

        @Override
        public void checksumFailed() {}

        @Override
        public void writeBelowWatermark() {}
    }
}
