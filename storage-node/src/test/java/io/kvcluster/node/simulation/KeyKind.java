package io.kvcluster.node.simulation;

import io.kvcluster.node.command.ConsistencyLevel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Determines which operations clients run on a key, and therefore which guarantees are checked. The key's prefix
 * identifies its kind.
 */
enum KeyKind {
    /** Quorum and all: a linearizable register. */
    REGISTER("reg"),
    /** A register in which some values expire. */
    EXPIRING("ttl"),
    /** Eventual, quorum, all, and the ring's default level, which is eventual or quorum. */
    EVENTUAL("ev"),
    /** Every level. */
    ANY("any"),
    /** Eventual to all, under policy Siblings, with contexts. */
    SIBLINGS("sib"),
    /** Strong, compare-and-set, quorum and all: one linearizable register, whether or not the key is Raft-owned. */
    STRONG("str"),
    /** As {@link #STRONG}, but every write is at strong, so the Raft log holds it whatever the durability is. */
    RAFT("raft"),
    /** Every level, compare-and-set and TTLs. Only watches have guarantees to check here. */
    MIXED("mix"),
    /** Eventual to all, with a resolver that returns the union: a grow-only set. */
    SET("set");

    private final String prefix;

    KeyKind(String prefix) {
        this.prefix = prefix;
    }

    static KeyKind of(String key) {
        for (KeyKind kind : values()) {
            if (key.startsWith(kind.prefix + "-")) {
                return kind;
            }
        }
        throw new IllegalArgumentException(key);
    }

    /** A key that no client uses. */
    static String probe(Policy policy, int number) {
        return (policy == Policy.CUSTOM ? SET : REGISTER).prefix + "-probe-" + number;
    }

    /** Returns one of a series of keys that Raft groups promote. */
    static String strong(Policy policy, int number) {
        return (policy == Policy.RECOVERY && number % 2 == 0 ? RAFT : STRONG).prefix + "-at-" + number;
    }

    boolean hasConditions() {
        return this == STRONG || this == RAFT || this == MIXED;
    }

    boolean hasTtls() {
        return this == EXPIRING || this == MIXED;
    }

    /** Whether every operation on such a key is linearizable. */
    boolean isLinearizable() {
        return this == REGISTER || this == EXPIRING || this == STRONG || this == RAFT;
    }

    String key(int number) {
        return key(Integer.toString(number));
    }

    String key(String suffix) {
        return prefix + "-" + suffix;
    }

    /** Returns the candidate keys. A run uses a consecutive range of them, starting at a random position. */
    static List<String> keysUnder(Policy policy) {
        return switch (policy) {
            case LAST_WRITER_WINS -> List.of("reg-0", "any-0", "ev-0", "ttl-0", "reg-1", "any-1", "reg-2");
            case CHANGING -> List.of("reg-0", "any-0", "ev-0", "reg-1", "any-1", "reg-2");
            case SIBLINGS -> List.of("sib-0", "sib-1", "sib-2", "sib-3", "sib-4", "sib-5");
            case GROUPS, MODES -> List.of("str-0", "str-1", "reg-0", "str-2", "ttl-0", "str-3");
            case RECOVERY -> List.of("raft-0", "reg-0", "raft-1", "str-0", "raft-2", "reg-1");
            case CUSTOM -> List.of("set-0", "set-1", "set-2", "set-3", "set-4", "set-5");
        };
    }

    /**
     * Picks a level; null means the ring's default.
     *
     * @param dice a random number from 0 to 9
     */
    @Nullable ConsistencyLevel level(int dice) {
        return switch (this) {
            case REGISTER, EXPIRING -> dice < 8 ? ConsistencyLevel.QUORUM : ConsistencyLevel.ALL;
            case STRONG, RAFT ->
                switch (dice) {
                    case 0, 1, 2 -> ConsistencyLevel.STRONG;
                    case 3, 4, 5, 6, 7, 8 -> ConsistencyLevel.QUORUM;
                    default -> ConsistencyLevel.ALL;
                };
            case MIXED -> ConsistencyLevel.values()[dice % ConsistencyLevel.values().length];
            case ANY ->
                switch (dice) {
                    case 0, 1, 2, 3 -> ConsistencyLevel.LOCAL;
                    case 4 -> ConsistencyLevel.ONE;
                    case 5, 6 -> ConsistencyLevel.EVENTUAL;
                    case 7, 8 -> ConsistencyLevel.QUORUM;
                    default -> ConsistencyLevel.ALL;
                };
            case EVENTUAL, SIBLINGS, SET ->
                switch (dice) {
                    case 0, 1, 2, 3 -> ConsistencyLevel.EVENTUAL;
                    case 4, 5 -> null;
                    case 6, 7, 8 -> ConsistencyLevel.QUORUM;
                    default -> ConsistencyLevel.ALL;
                };
        };
    }
}
