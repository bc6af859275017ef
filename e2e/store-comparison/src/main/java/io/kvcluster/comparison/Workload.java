package io.kvcluster.comparison;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * The keys of one contender, and its mix of two operations.
 *
 * @param name the text after the @ of a contender, as listed by {@code bench/peers --help}
 * @param keys the number of keys that are loaded first
 * @param share the fraction of the operations that are {@code first}
 */
record Workload(String name, int keys, int valueBytes, Operation first, double share, Operation second) {

    private static final int KEYS = 20_000;
    private static final int BYTES = 1_024;
    private static final int SMALL_BYTES = 128;

    enum Operation {
        READ,
        /** Reads a key that the caller has inserted, most often a recent one. */
        READ_LATEST,
        /** Reads 1 to 100 consecutive keys with their values. */
        SCAN,
        UPDATE,
        INSERT,
        READ_THEN_UPDATE,
        INCREMENT,
        /** Moves 1 between two counters. */
        TRANSFER,
        /** Updates two keys in a transaction. */
        UPDATE_PAIR,
        /** Updates 16 keys in a transaction. */
        UPDATE_SEVERAL,
        /** Updates 128 keys in a transaction. */
        UPDATE_WIDE
    }

    static Workload of(String name) {
        return switch (name.replaceFirst("^one-", "")) {
            case "", "a" -> new Workload(name, KEYS, BYTES, Operation.READ, 0.5, Operation.UPDATE);
            case "b" -> new Workload(name, KEYS, BYTES, Operation.READ, 0.95, Operation.UPDATE);
            case "c" -> new Workload(name, KEYS, BYTES, Operation.READ, 1, Operation.READ);
            case "d" -> new Workload(name, 0, BYTES, Operation.READ_LATEST, 0.95, Operation.INSERT);
            case "e" -> new Workload(name, KEYS, BYTES, Operation.SCAN, 0.95, Operation.INSERT);
            case "f" -> new Workload(name, KEYS, BYTES, Operation.READ, 0.5, Operation.READ_THEN_UPDATE);
            case "hot" -> new Workload(name, 1, BYTES, Operation.READ, 0.5, Operation.UPDATE);
            case "new" -> new Workload(name, 0, BYTES, Operation.INSERT, 1, Operation.INSERT);
            case "sessions" -> new Workload(name, 0, BYTES, Operation.READ_LATEST, 0.5, Operation.INSERT);
            case "puts" -> only(name, KEYS, Operation.UPDATE);
            case "pairs" -> only(name, KEYS, Operation.UPDATE_PAIR);
            case "several" -> only(name, KEYS, Operation.UPDATE_SEVERAL);
            case "wide" -> only(name, KEYS, Operation.UPDATE_WIDE);
            case "counters", "keyed-counters" -> only(name, KEYS, Operation.INCREMENT);
            case "counter", "limiter" -> only(name, 1, Operation.INCREMENT);
            case "transfers" -> only(name, 10, Operation.TRANSFER);
            default -> {
                String[] sizes = name.split("x");
                int bytes = sizes.length == 1 ? SMALL_BYTES : Integer.parseInt(sizes[1]);
                yield new Workload(name, Integer.parseInt(sizes[0]), bytes, Operation.READ, 0.5, Operation.UPDATE);
            }
        };
    }

    private static Workload only(String name, int keys, Operation operation) {
        return new Workload(name, keys, SMALL_BYTES, operation, 1, operation);
    }

    boolean hasOneCaller() {
        return name.startsWith("one-");
    }

    boolean hasCallersKeys() {
        return name.startsWith("keyed-");
    }

    boolean hasCounters() {
        return first == Operation.INCREMENT || first == Operation.TRANSFER;
    }

    /** Otherwise, keys are chosen with a Zipfian distribution. */
    boolean isUniform() {
        return isSized() || valueBytes == SMALL_BYTES;
    }

    /** Whether the name is KEYS or KEYSxBYTES. */
    boolean isSized() {
        return !name.isEmpty() && Character.isDigit(name.charAt(0));
    }

    /** Zero if the keys do not expire. */
    Duration ttl() {
        return name.equals("sessions") ? Duration.ofSeconds(30) : Duration.ZERO;
    }

    /**
     * The contenders of one cluster share their keys where they can, so that the cluster caches as many keys as the other
     * stores do. Level strong has keys of its own, because they stay Raft-owned.
     */
    String prefix(String store) {
        if (second == Operation.INSERT || hasCounters()) {
            return store + "-" + name + "/";
        }
        return (store.endsWith(":strong") ? "strong" : "shared")
                + (keys == 1 ? "-hot/" : valueBytes == SMALL_BYTES ? "-small/" : "/");
    }

    /** Inserted keys are random, so that they do not arrive in key order. */
    String key(String prefix, long number) {
        if (!isSized() && second != Operation.INSERT) {
            return prefix + number;
        }
        SplittableRandom random = new SplittableRandom(((long) prefix.hashCode() << Integer.SIZE) + number);
        return (isSized() ? "" : prefix) + new UUID(random.nextLong(), random.nextLong());
    }
}
