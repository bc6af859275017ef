package io.kvcluster.node.command;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How a command ended. A timeout after anything was sent is {@link Unknown}, never "failed". */
public sealed interface Outcome {
    /**
     * A write was acknowledged at its level.
     *
     * @param version HLC of the dot
     * @param contextToken opaque causal context that covers the write
     */
    record Applied(long version, byte[] contextToken, Service service) implements Outcome {}

    /**
     * A read was answered.
     *
     * @param siblings live values, greatest dot first; empty means not found
     * @param contextToken opaque causal context of what was read, also when nothing was found but deletes are known
     */
    record Read(List<Version> siblings, byte[] contextToken, Service service) implements Outcome {
        public Read {
            siblings = List.copyOf(siblings);
        }
    }

    /**
     * Nothing of it was, or ever will be, applied.
     *
     * @param retryable the same request may succeed later
     * @param message a sentence for people
     * @param version with VERSION_MISMATCH the present one, 0 when the key has no value
     * @param leader with NOT_LEADER, and only then
     */
    record NotApplied(
            Reason reason,
            boolean retryable,
            String message,
            long version,
            @Nullable Leader leader) implements Outcome {
        public NotApplied(Reason reason, boolean retryable, String message) {
            this(reason, retryable, message, 0, null);
        }

        /** The cluster has a single leader, which takes the write. */
        public static NotApplied notLeader(String node, Leader leader) {
            return new NotApplied(
                    Reason.NOT_LEADER,
                    true,
                    "node " + node + " is a follower; " + leader.name() + " takes all writes",
                    0,
                    leader);
        }

        /** The condition of a write does not hold. */
        public static NotApplied mismatch(long version) {
            return new NotApplied(
                    Reason.VERSION_MISMATCH,
                    false,
                    version == 0
                            ? "the key has no value now, and the write's condition wants one"
                            : "the key's version is " + Long.toUnsignedString(version)
                                    + " now, and the write's condition wants another",
                    version,
                    null);
        }
    }

    /** The member that takes all writes. @param address where the node that says so reaches it */
    record Leader(String name, String address) {}

    /** A write may or may not have been applied, now or later. Reads end so too when too few replicas answered in time. */
    record Unknown(Reason reason, String message) implements Outcome {}

    /**
     * One value of a key. A tombstone among siblings is listed as deleted, with no bytes.
     *
     * @param holder has the value's {@code bytes} from {@code start} on, where the record was read, and is not to be changed
     * @param expiresAtMillis since 1970; 0 for never
     */
    record Version(long version, byte[] holder, int start, int bytes, boolean deleted, long expiresAtMillis) {
        /** @param value not to be changed */
        public Version(long version, byte[] value, boolean deleted) {
            this(version, value, deleted, 0);
        }

        public Version(long version, byte[] value, boolean deleted, long expiresAtMillis) {
            this(version, value, 0, value.length, deleted, expiresAtMillis);
        }

        /** Not to be changed. */
        public byte[] value() {
            return bytes == holder.length ? holder : Arrays.copyOfRange(holder, start, start + bytes);
        }
    }

    /** How it was served: the coordinator's node name, the level used, replicas that answered or acknowledged, epoch of the coordinator's ring. */
    record Service(String node, ConsistencyLevel level, int replicas, long ringEpoch) {}
}
