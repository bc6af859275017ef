package io.kvcluster.e2e.chaos;

/** A failed check. Any violation fails the run. */
record Violation(Guarantee guarantee, String message) {
    /** The guarantees of the store, and the minimum coverage of a run. */
    enum Guarantee {
        LINEARIZABLE("operations at quorum and strong are linearizable"),
        NOTHING_STALE("no read at quorum or strong is stale"),
        NOTHING_LOST("no acknowledged write is lost"),
        NOTHING_RESURRECTED("no deleted key reappears"),
        NOTHING_INVENTED("every value read was written by a client"),
        TRANSACTIONS(
                "transactions are strictly serializable, keep the accounts' total, count each increment once and leave no key locked"),
        REPLICAS_EQUAL("all replicas converge"),
        NO_CRASH("no node runs out of memory, or restarts unless the suite killed it"),
        BACKUP_EQUAL("a cluster restored from the backup equals the store"),
        BACKUP_CUT("a restore that has a write has every write that was acknowledged before that one began"),
        SECONDARY_EQUAL("the linked secondary equals the store"),
        WATCH_COMPLETE("every cache built from watch events equals the store at the end"),
        WATCH_ORDERED("the versions of a key never decrease in a watch"),
        WATCH_NOTHING_INVENTED("every value in a watch event was written by a client"),
        RING_WHOLE(
                "the final ring is fully replicated, no partition is moving, and each node owns its assigned partitions"),
        RECOVERED("every recovery and every requested change completes within its time limit"),
        SERVICE_RESTORED(
                "after the faults, every key is readable and writable at every level and the cluster is Available within the time limit"),
        SERVICE_DURING_DRILLS(
                "reads and deletes work with all disks full, and writes work during a quorum change with a member down"),
        RECOVERY_REQUESTED("the status requests a forced recovery if and only if data was destroyed"),
        FAULTS_OFTEN("every fault type was injected the required number of times"),
        CLIENTS_ENOUGH("at least 10 clients shared at least 50 hot keys, with unique values"),
        LOAD_ENOUGH("throughput between faults reaches the required minimum"),
        WATCH_ENOUGH(
                "every watcher saw deletes, expiries and most puts outside lists, and interrupted watches resumed without a list"),
        UNKNOWN_RARE("at most 1% of outcomes are unknown, and only during or just after a node fault");

        private final String sentence;

        Guarantee(String sentence) {
            this.sentence = sentence;
        }

        String sentence() {
            return sentence;
        }
    }

    @Override
    public String toString() {
        return guarantee + ": " + message;
    }
}
