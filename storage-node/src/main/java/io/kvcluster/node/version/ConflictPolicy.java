package io.kvcluster.node.version;

import io.kvcluster.node.command.Limits;

/**
 * Merges the versions of one key. {@link #merge} is commutative, associative and idempotent, so replicas converge
 * regardless of message order and duplication. Stateless.
 */
public sealed interface ConflictPolicy permits LastWriterWins, Siblings {
    ConflictPolicy LAST_WRITER_WINS = new LastWriterWins();
    ConflictPolicy SIBLINGS = new Siblings();

    /**
     * Looks up a policy by its name in the ring.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    static ConflictPolicy named(String name) {
        return switch (name) {
            case "LastWriterWins" -> LAST_WRITER_WINS;
            // Custom stores siblings; the coordinator applies the resolver
            case "Siblings", "Custom" -> SIBLINGS;
            default ->
                throw new IllegalArgumentException(
                        "conflict policy is " + name + ", but must be LastWriterWins, Siblings or Custom");
        };
    }

    /** Merges two replicas' records of a key. Never fails. */
    Merged merge(KeyRecord left, KeyRecord right);

    /**
     * Like {@link #merge(KeyRecord, KeyRecord)}, but uses only the indexed metadata of the current record, so that most
     * merges need no disk read.
     */
    MetaMerge merge(RecordMeta current, KeyRecord incoming);

    /**
     * Applies a client's write to the coordinator's record.
     *
     * @param current the coordinator's record, or {@link KeyRecord#EMPTY} for a new key
     * @param added the write; its timestamp must exceed every timestamp in {@code current} and {@code seen}
     * @param seen the client's context; empty for none
     * @throws IllegalArgumentException if the timestamp is too low, which is a bug in the caller
     */
    Write write(KeyRecord current, Sibling added, Context seen);

    /**
     * The record as a reader sees it. Last-writer-wins returns at most one sibling, even if the record was written
     * under another policy.
     */
    KeyRecord view(KeyRecord record);

    /**
     * @param discarded concurrent siblings that were dropped; only last-writer-wins loses updates this way
     * @param dotReused two different writes have the same dot, which violates an invariant and must be reported
     */
    record Merged(KeyRecord record, int discarded, boolean dotReused) {}

    /** The result of a merge that used only the current record's metadata. */
    sealed interface MetaMerge {
        /** The current record already includes the incoming one, so there is nothing to write. */
        record CurrentCovers(int discarded) implements MetaMerge {}

        /** The merged record, whose values all come from the incoming record. */
        record IncomingWins(Merged merged) implements MetaMerge {}

        /** The merged record keeps values of the current one, which must be read for a full merge. */
        record NeedsBoth() implements MetaMerge {}
    }

    /** The result of a client's write. */
    sealed interface Write {
        /**
         * @param manySiblings more than {@link Limits#SIBLINGS_WARN} siblings, a sign that clients write without a
         *     context
         */
        record Written(KeyRecord record, boolean manySiblings) implements Write {}

        /** The write would exceed {@link Limits#SIBLINGS} or {@link Limits#SIBLINGS_BYTES}. */
        record TooManySiblings(int siblings, long bytes) implements Write {}
    }
}
