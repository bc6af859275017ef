package io.kvcluster.node.repair;

/** The state of the local replica of one partition, derived from the last applied ring and the data on disk. */
sealed interface LocalReplicaState {
    /** The ring assigns the partition to this store. The replica accepts writes and takes part in repair sessions. */
    sealed interface Assigned extends LocalReplicaState {
        /**
         * Returns the epoch of the partition's last change in that ring. Session results from another epoch do not
         * count.
         */
        long changedEpoch();
    }

    /** The replica serves reads. */
    record Trusted(long changedEpoch) implements Assigned {}

    /** The replica may be missing any data, and serves no reads until it has been repaired. */
    record Suspect(long changedEpoch) implements Assigned {}

    /** The replica has been repaired, but the store keeps marking it suspect until that result is durable. */
    record Repaired(long changedEpoch) implements Assigned {}

    /**
     * The store has records of a partition that it has left, or old records of a partition that it is joining. They are
     * drained and then deleted.
     */
    record Draining() implements LocalReplicaState {}

    /**
     * The ring does not assign the partition to this store, and the index has none of its keys.
     *
     * @param emptyAtEpoch the partition's change epoch at which there were also no pending writes; 0 if not yet confirmed
     */
    record Absent(long emptyAtEpoch) implements LocalReplicaState {}

    /** Returns the state after a ring that changes the partition and assigns it to this store. */
    default Assigned atEpoch(long changedEpoch) {
        return switch (this) {
            case Suspect _ -> new Suspect(changedEpoch);
            case Repaired _ -> new Repaired(changedEpoch);
            case Trusted _, Draining _, Absent _ -> new Trusted(changedEpoch);
        };
    }
}
