package io.kvcluster.node.repair;

/** Repair events for telemetry. Called on core loops, so implementations must be cheap. */
public interface RepairEvents {
    /** The result of a repair session. */
    enum SessionOutcome {
        EQUAL,
        REPAIRED,
        FAILED
    }

    void hintStored();

    void hintReplayed();

    /** A hint was discarded, because a limit was reached, it expired or its target left. */
    void hintDropped();

    void sessionEnded(SessionOutcome end);

    /** A differing record was pushed to or pulled from a replica. */
    void keyRepaired();

    /** Bytes were sent or received for a repair session or hint replay. */
    void bytesTransferred(int bytes);

    void tombstonesCollected(int keys);

    /** A replica stopped being suspect although too few trusted replicas took part in its repair. */
    void possibleLoss();

    /** A corrupt record was restored from another replica. */
    void corruptRecordRepaired();

    /** Versions of a corrupt record were discarded, because no other replica has them. */
    void damagedRecordLost();

    /** A scrub read a slice of records from disk. The record count includes the corrupt ones. */
    void scrubbed(int records, long bytes, int damaged);

    RepairEvents NONE = new RepairEvents() {
        @Override
        public void hintStored() {}

        @Override
        public void hintReplayed() {}

        @Override
        public void hintDropped() {}

        @Override
        public void sessionEnded(SessionOutcome end) {}

        @Override
        public void keyRepaired() {}

        @Override
        public void bytesTransferred(int bytes) {}

        @Override
        public void tombstonesCollected(int keys) {}

        @Override
        public void possibleLoss() {}

        @Override
        public void corruptRecordRepaired() {}

        @Override
        public void damagedRecordLost() {}

        @Override
        public void scrubbed(int records, long bytes, int damaged) {}
    };
}
