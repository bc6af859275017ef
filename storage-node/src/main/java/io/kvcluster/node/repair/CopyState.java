package io.kvcluster.node.repair;

/** The state of the local replica of one partition, derived from the last applied ring and the data on disk. */
sealed interface CopyState {
    /** The ring assigns the partition to this store. The replica accepts writes and takes part in repair sessions. */
    sealed interface Held extends CopyState {
        /**
         * Returns the epoch of the partition's last change in that ring. Session results from another epoch do not
         * count.
         */
        long changedEpoch();
    }

    /** The replica serves reads. */
    record Trusted(long changedEpoch) implements Held {}

    /** The replica may be missing any data, and serves no reads until it has been repaired. */
    record Suspect(long changedEpoch) implements Held {}

    /** The replica has been repaired, but the store keeps marking it suspect until that result is durable. */
    record Healed(long changedEpoch) implements Held {}

    /**
     * The store has records of a partition that it has left, or old records of a partition that it is joining. They are
     * drained and then deleted.
     */
    record Outdated() implements CopyState {}

    /**
     * The ring does not assign the partition to this store, and the index has none of its keys.
     *
     * @param emptyUnder the partition's change epoch at which there were also no pending writes; 0 if not yet confirmed
     */
    record Absent(long emptyUnder) implements CopyState {}

    /** Returns the state after a ring that changes the partition and assigns it to this store. */
    default Held under(long changedEpoch) {
        return switch (this) {
            case Suspect _ -> new Suspect(changedEpoch);
            case Healed _ -> new Healed(changedEpoch);
            case Trusted _, Outdated _, Absent _ -> new Trusted(changedEpoch);
        };
    }
}
