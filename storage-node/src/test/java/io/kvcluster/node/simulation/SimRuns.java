package io.kvcluster.node.simulation;

import io.kvcluster.node.NodeComponents;
import io.kvcluster.node.PlantedFault;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs many seeds in parallel, or replays one with its trace. */
final class SimRuns {
    /** The first of the fixed seeds that tests run. */
    static final long FIRST_SEED = 1;

    private final Kind kind;
    private final Map<Mark, Integer> marks = new EnumMap<>(Mark.class);
    private final List<Simulation.Result> failures = new ArrayList<>();
    private long runs;
    private long operations;
    private long answered;
    private long unknown;
    private long virtualMillis;
    private long epochs;

    private SimRuns(Kind kind) {
        this.kind = kind;
    }

    /** The available simulations. */
    enum Kind {
        /** Fixed members. */
        STILL(Mark.withoutMoves()) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return traced ? Simulation.traced(seed) : Simulation.run(seed);
            }
        },
        /** Fixed members, with Raft groups. */
        GROUPS(Mark.groups()) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return Simulation.run(
                        SimPlan.of(seed).withPolicy(Policy.GROUPS),
                        NodeComponents.PRODUCTION,
                        Simulation.Sabotage.NOTHING,
                        traced);
            }
        },
        /** Fresh keys are promoted while leaders change. */
        PROMOTION(EnumSet.of(Mark.KEY_TAKEN_OVER, Mark.LEADER_CHANGED, Mark.WEAKER_LEVEL_SERVED_BY_LEADER)) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return PromotionSimulation.run(seed, traced);
            }
        },
        /** Transactions, in the simulations with Raft groups. */
        TXN(Mark.transactions()) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return TxnSimulation.run(seed, traced);
            }
        },
        /** Members join, leave and are replaced. */
        MOVING(Mark.moves()) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return MovingSimulation.run(seed, MoveFault.NONE, traced);
            }
        },
        /** Changing members, with Raft groups. */
        MOVING_GROUPS(Mark.groups()) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return MovingSimulation.run(
                        MovingSimulation.plan(seed).withPolicy(Policy.GROUPS), MoveFault.NONE, traced);
            }
        },
        /** Changing members, with switches between leaderless and single-leader mode. */
        MODES(Mark.modes()) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return MovingSimulation.run(
                        MovingSimulation.plan(seed).withPolicy(Policy.MODES), MoveFault.NONE, traced);
            }
        },
        /** One disaster per run, and the recovery from it. */
        RECOVERY(Mark.recovery()) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return RecoverySimulation.run(seed, traced);
            }
        },
        /** Archiving and a restore, in each of the simulations without disasters. */
        BACKUP(Mark.backup()) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return BackupSimulation.run(seed, traced);
            }
        },
        /** Two linked clusters. */
        LINK(Mark.link()) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return LinkSimulation.run(seed, traced);
            }
        },
        /** Two linked clusters with archives lose data, and their status is compared with what remains. */
        DISASTER(Mark.disaster()) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return DisasterSimulation.run(seed, traced);
            }
        },
        /** Watches, in each of the simulations without disasters. */
        FEED(Mark.feed()) {
            @Override
            Simulation.Result run(long seed, boolean traced) {
                return FeedSimulation.run(seed, traced);
            }
        };

        private final Set<Mark> marks;

        Kind(Set<Mark> marks) {
            this.marks = marks;
        }

        abstract Simulation.Result run(long seed, boolean traced);
    }

    /**
     * Runs seeds {@code first} to {@code first + seeds - 1}.
     *
     * @param progress receives progress lines and failure descriptions
     */
    static SimRuns of(
            Kind kind, long first, long seeds, LongFunction<Simulation.Result> run, Consumer<String> progress) {
        SimRuns sum = new SimRuns(kind);
        AtomicLong next = new AtomicLong(first);
        long began = System.nanoTime();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            threads.add(Thread.ofPlatform().name("sim-" + i).start(() -> {
                for (long seed = next.getAndIncrement(); seed < first + seeds; seed = next.getAndIncrement()) {
                    sum.add(run.apply(seed), seeds, began, progress);
                }
            }));
        }
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(interrupted);
            }
        }
        if (sum.runs != seeds) {
            throw new IllegalStateException("only " + sum.runs + " of " + seeds + " seeds of " + kind
                    + " finished; a thread has logged the cause");
        }
        return sum;
    }

    /**
     * Returns whether any of the given number of seeds finds a violation.
     *
     * @param known seeds that found it before; they are tried first, and save the search until a code change alters
     *     their schedule
     */
    static boolean detectsFault(long seeds, LongFunction<Simulation.Result> run, long... known) {
        return anySeedMatches(seeds, seed -> run.apply(seed).violation().isPresent(), known);
    }

    static boolean anySeedMatches(long seeds, LongPredicate shows, long... known) {
        if (LongStream.of(known).parallel().anyMatch(shows)) {
            return true;
        }
        OptionalLong found = LongStream.range(FIRST_SEED, FIRST_SEED + seeds)
                .parallel()
                .filter(shows)
                .findAny();
        found.ifPresent(seed ->
                System.out.println("The search found seed " + seed + ". If it was slow, pass it as a known seed."));
        return found.isPresent();
    }

    private synchronized void add(Simulation.Result result, long seeds, long began, Consumer<String> progress) {
        runs++;
        operations += result.operations();
        answered += result.answered();
        unknown += result.unknown();
        virtualMillis += result.virtualMillis();
        epochs += result.epochs();
        result.marks().stream().filter(kind.marks::contains).forEach(mark -> marks.merge(mark, 1, Integer::sum));
        if (result.violation().isPresent()) {
            failures.add(result);
            progress.accept(result.describe());
        }
        if (runs % Math.max(1, seeds / 20) == 0) {
            double minutes = (System.nanoTime() - began) / 60e9;
            progress.accept("%d of %d seeds, %.0f a minute, %d failed, %d of %d marks"
                    .formatted(runs, seeds, runs / minutes, failures.size(), marks.size(), kind.marks.size()));
        }
    }

    List<Simulation.Result> failures() {
        return failures;
    }

    Set<Mark> unreached() {
        Set<Mark> all = EnumSet.copyOf(kind.marks);
        all.removeAll(marks.keySet());
        return all;
    }

    long answered() {
        return answered;
    }

    long epochs() {
        return epochs;
    }

    String summary() {
        return "%s: %d seeds, %d failed; %d operations, %.1f %% answered, %.1f %% unknown; %d rings; %d s of virtual time%nmarks: %s%nnever reached: %s"
                .formatted(
                        kind,
                        runs,
                        failures.size(),
                        operations,
                        100.0 * answered / Math.max(1, operations),
                        100.0 * unknown / Math.max(1, operations),
                        epochs,
                        virtualMillis / 1_000,
                        marks.entrySet().stream()
                                .map(mark -> mark.getKey() + " " + mark.getValue())
                                .collect(Collectors.joining(", ")),
                        unreached());
    }

    /**
     * {@code KINDS SEEDS n [first]} runs many seeds. {@code KIND SEED x} replays one with its trace. {@code KINDS
     * FAULTS n} counts the seeds that detect each planted fault.
     */
    public static void main(String[] args) {
        if (args.length < 3) {
            System.err.println("usage: KIND[,KIND...] SEEDS n [first] | SEED x | FAULTS n [name]; kinds: "
                    + List.of(Kind.values()));
            System.exit(2);
        }
        List<Kind> kinds = Stream.of(args[0].split(",")).map(Kind::valueOf).toList();
        long number = Long.parseLong(args[2]);
        boolean good = true;
        for (Kind kind : kinds) {
            good &= switch (args[1]) {
                case "SEEDS" -> runSeeds(kind, args.length > 3 ? Long.parseLong(args[3]) : FIRST_SEED, number);
                case "SEED" -> replay(kind, number);
                case "FAULTS" -> faults(kind, number, args.length > 3 ? args[3] : "");
                default -> throw new IllegalArgumentException(args[1] + ": must be SEEDS, SEED or FAULTS");
            };
        }
        System.exit(good ? 0 : 1);
    }

    private static boolean runSeeds(Kind kind, long first, long seeds) {
        SimRuns runs = of(kind, first, seeds, seed -> kind.run(seed, false), System.out::println);
        System.out.println(runs.summary());
        return runs.failures().isEmpty() && runs.unreached().isEmpty();
    }

    private static boolean replay(Kind kind, long seed) {
        Simulation.Result result = kind.run(seed, true);
        result.trace().forEach(System.out::println);
        System.out.println(result.violation().isPresent() ? result.describe() : "seed " + seed + " is good");
        return result.violation().isEmpty();
    }

    /** Prints, for each planted fault, how many seeds detect it. */
    private static boolean faults(Kind kind, long seeds, String only) {
        record Faulty(PlantedFault planted, LongFunction<Simulation.Result> run) {}
        Map<String, Faulty> faults = new LinkedHashMap<>();
        switch (kind) {
            case STILL ->
                Stream.of(SeededFault.values())
                        .forEach(fault -> faults.put(fault.name(), new Faulty(fault.planted, fault::run)));
            case GROUPS ->
                Stream.of(GroupFault.values())
                        .forEach(fault -> faults.put(fault.name(), new Faulty(fault.planted, fault::run)));
            case MOVING_GROUPS ->
                MoveFault.ofGroups()
                        .forEach(fault -> faults.put(
                                fault.name(), new Faulty(fault.planted, seed -> fault.runUnder(Policy.GROUPS, seed))));
            case MODES ->
                MoveFault.ofModes()
                        .forEach(fault -> faults.put(
                                fault.name(), new Faulty(fault.planted, seed -> fault.runUnder(Policy.MODES, seed))));
            case PROMOTION -> {
                PlantedFault fault = PlantedFault.ACKNOWLEDGE_COVERED_WRITE;
                faults.put(fault.name(), new Faulty(fault, seed -> kind.run(seed, false)));
            }
            case TXN, RECOVERY, FEED, BACKUP, LINK, DISASTER ->
                throw new IllegalArgumentException(kind + " has no planted faults; use SEEDS or SEED");
            case MOVING ->
                Stream.of(MoveFault.values())
                        .filter(fault ->
                                fault != MoveFault.NONE && !MoveFault.ofGroups().contains(fault))
                        .forEach(fault -> faults.put(
                                fault.name(),
                                new Faulty(fault.planted, seed -> MovingSimulation.run(seed, fault, false))));
        }
        faults.keySet().removeIf(name -> !only.isEmpty() && !name.equals(only));
        faults.forEach((name, faulty) -> {
            SimRuns runs = faulty.planted().apply(() -> of(kind, FIRST_SEED, seeds, faulty.run(), _ -> {}));
            List<Simulation.Result> caught = runs.failures().stream()
                    .sorted(Comparator.comparing(result -> result.plan().seed()))
                    .toList();
            System.out.printf(
                    "| %s | %d | %s |%n",
                    name,
                    caught.size(),
                    caught.isEmpty() ? "" : caught.getFirst().plan().seed());
            caught.stream()
                    .limit(2)
                    .map(result -> result.violation().orElse(""))
                    .forEach(System.err::println);
        });
        return true;
    }
}
