package io.kvcluster.node.version;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;

/** Generates random values from a range so small that dots, actors and ownerships often collide. */
final class RandomVersions {
    private static final int ACTORS = 4;
    private static final int TIMESTAMPS = 6;

    private final Random random;

    RandomVersions(long seed) {
        this.random = new Random(seed);
    }

    Actor actor() {
        // Negative store IDs check that IDs are compared as unsigned.
        int n = random.nextInt(ACTORS);
        return new Actor(n < 2 ? n + 1 : -n, 1 + n % 2);
    }

    Dot dot() {
        return new Dot(1 + random.nextInt(TIMESTAMPS), actor());
    }

    Context context() {
        Context context = Context.EMPTY;
        for (int i = random.nextInt(4); i > 0; i--) {
            context = context.with(dot());
        }
        return context;
    }

    /** Returns the same sibling for the same dot, which holds as long as no store reuses a timestamp. */
    static Sibling siblingOf(Dot dot) {
        int kind = Math.floorMod(dot.hashCode(), 4);
        return switch (kind) {
            case 0 -> Sibling.tombstone(dot);
            case 1 -> new Sibling(dot, new byte[] {(byte) dot.hlc()}, false, 1_000 + dot.hlc());
            default -> Sibling.value(dot, new byte[kind * (int) dot.hlc()]);
        };
    }

    /** Returns one of several different siblings for the dot, to simulate a reused timestamp. */
    private Sibling randomSiblingOf(Dot dot) {
        return switch (random.nextInt(3)) {
            case 0 -> Sibling.tombstone(dot);
            case 1 -> new Sibling(dot, new byte[random.nextInt(2)], false, 1_000 + random.nextInt(2));
            default -> Sibling.value(dot, new byte[1 + random.nextInt(2)]);
        };
    }

    /** Returns any valid record, including records that no sequence of writes could produce. */
    KeyRecord record() {
        return record(false);
    }

    KeyRecord recordReusingDots() {
        return record(true);
    }

    private KeyRecord record(boolean reuse) {
        Context context = context();
        TreeSet<Dot> dots = new TreeSet<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            Dot dot = dot();
            dots.add(dot);
            context = context.with(dot);
        }
        List<Sibling> siblings = dots.descendingSet().stream()
                .map(dot -> reuse ? randomSiblingOf(dot) : siblingOf(dot))
                .toList();
        return new KeyRecord(random.nextInt(5) == 0 ? KeyOwnership.OWNED : KeyOwnership.LEADERLESS, siblings, context);
    }

    /** A record with realistic numbers and sizes, for codecs. */
    KeyRecord large() {
        TreeMap<Actor, Long> stamps = new TreeMap<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            long storeId = random.nextLong() | 1;
            stamps.put(new Actor(storeId, random.nextInt() | 1), 1 + random.nextLong(Long.MAX_VALUE));
        }
        List<Context.Entry> entries = new ArrayList<>();
        stamps.forEach((actor, hlc) -> entries.add(new Context.Entry(actor, hlc)));
        TreeMap<Dot, Sibling> siblings = new TreeMap<>();
        for (Context.Entry entry : entries) {
            for (int i = random.nextInt(3); i > 0; i--) {
                long hlc = random.nextBoolean() ? entry.hlc() : 1 + random.nextLong(entry.hlc());
                Dot dot = new Dot(hlc, entry.actor());
                boolean tombstone = random.nextInt(4) == 0;
                byte[] value = new byte[tombstone ? 0 : random.nextInt(300)];
                random.nextBytes(value);
                long expiry = random.nextBoolean() ? 0 : 1 + random.nextLong(Hlc.MAX_MILLIS);
                siblings.put(dot, new Sibling(dot, value, tombstone, expiry));
            }
        }
        return new KeyRecord(
                random.nextInt(3) == 0
                        ? KeyOwnership.values()[random.nextInt(KeyOwnership.values().length)]
                        : KeyOwnership.LEADERLESS,
                List.copyOf(siblings.descendingMap().values()),
                Context.of(entries));
    }

    byte[] bytes(int max) {
        byte[] bytes = new byte[random.nextInt(max + 1)];
        random.nextBytes(bytes);
        return bytes;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }
}
