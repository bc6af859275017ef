package io.kvcluster.e2e.chaos;

/** A broken promise: the run has failed. */
record Violation(Promise promise, String what) {
    /** The promises of the store, and the least that a run must show. */
    enum Promise {
        LINEARIZABLE("operations at quorum and strong are linearizable"),
        NOTHING_STALE("no read at quorum or strong is stale"),
        NOTHING_LOST("no acknowledged write is lost"),
        NOTHING_RESURRECTED("no deleted key comes back"),
        NOTHING_INVENTED("no value appears that nobody put"),
        REPLICAS_EQUAL("all replicas are equal in the end"),
        RING_WHOLE("the ring is at full strength in the end, nothing moves, each node owns what the ring says"),
        RECOVERED("all that was broken came back, and all that was asked for was done, in time"),
        SERVICE_RESTORED(
                "after the faults, every key is readable and writable at every level and the cluster is Available, in time"),
        SERVICE_DURING_DRILLS(
                "reads and deletes work with all disks full, and writes work during a quorum change with a member down"),
        RECOVERY_REQUESTED("the status asks for a forced recovery if data was destroyed, and only then"),
        FAULTS_OFTEN("every kind of fault was made often enough"),
        CLIENTS_ENOUGH("at least 10 clients shared at least 50 hot keys, with unique values"),
        LOAD_ENOUGH("enough operations were acknowledged outside faults"),
        UNKNOWN_RARE("outcomes are seldom unknown, and only near a fault");

        private final String sentence;

        Promise(String sentence) {
            this.sentence = sentence;
        }

        String sentence() {
            return sentence;
        }
    }

    @Override
    public String toString() {
        return promise + ": " + what;
    }
}
