package io.kvcluster.node.version;

/**
 * A non-cryptographic hash that is stable across releases and JVMs. Each word is mixed with the SplitMix64 finalizer
 * (Steele et al., 2014, with Stafford's constants).
 */
public final class Hash64 {
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    private long state = GOLDEN_GAMMA;

    public Hash64 add(long word) {
        state = mix(state * GOLDEN_GAMMA + word);
        return this;
    }

    Hash64 add(Dot dot) {
        return add(dot.hlc(), dot.actor());
    }

    /** Equivalent to {@link #add(Dot)}. */
    Hash64 add(long hlc, Actor actor) {
        return add(hlc).add(actor.storeId()).add(actor.incarnation());
    }

    /** Adds the length, then the bytes in words of eight; the last word is padded with zeros. */
    public Hash64 add(byte[] bytes) {
        add(bytes.length);
        long word = 0;
        for (int i = 0; i < bytes.length; i++) {
            word = word << Byte.SIZE | (bytes[i] & 0xff);
            if (i % Long.BYTES == Long.BYTES - 1) {
                add(word);
                word = 0;
            }
        }
        return bytes.length % Long.BYTES == 0 ? this : add(word);
    }

    public long value() {
        return state;
    }

    private static long mix(long word) {
        long mixed = (word ^ (word >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
