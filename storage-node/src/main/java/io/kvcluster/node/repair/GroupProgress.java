package io.kvcluster.node.repair;

/** How far the partitions' Raft groups have come: a replica that lacks more entries than its group keeps gets records by an exchange. */
public interface GroupProgress {
    /** Index up to which the copy here has the entries of the partition's group. On the partition's loop. */
    long applied(int partition);

    /** Whether the records here may lack a write that the group committed before the partition changed at this epoch. On the partition's loop. */
    boolean lacksEntriesBefore(int partition, long changedEpoch);

    /** The copy here has all that another replica held when it had applied entries up to this index. On the partition's loop. */
    void exchanged(int partition, long itsApplied);

    /** False while the partition is damaged and its group has not recorded that yet: the suspicion must stay. On the partition's loop. */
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
