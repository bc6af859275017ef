package io.kvcluster.node.repair;

/**
 * Connects repair to the Raft groups. A Raft replica that is behind the retained log gets its state transfer through a
 * repair session. All methods are called on the partition's loop.
 */
public interface GroupProgress {
    /** Returns the applied Raft index of the local replica. */
    long applied(int partition);

    /**
     * Returns true if the local records may lack a write that the Raft group committed before the partition changed at
     * the given epoch.
     */
    boolean lacksEntriesBefore(int partition, long changedEpoch);

    /** Reports that the local replica has all data that another replica had at the given applied index. */
    void exchanged(int partition, long itsApplied);

    /**
     * Returns false while the partition is damaged and its Raft group has not recorded that yet. The replica must stay
     * suspect until then.
     */
    boolean hasRecordedDamage(int partition);

    GroupProgress NONE = new GroupProgress() {
        @Override
        public boolean lacksEntriesBefore(int partition, long changedEpoch) {
            return false;
        }

        @Override
        public long applied(int partition) {
            return 0;
        }

        @Override
        public void exchanged(int partition, long itsApplied) {}

        @Override
        public boolean hasRecordedDamage(int partition) {
            return true;
        }
    };
}
