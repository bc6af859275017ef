package io.kvcluster.operator.moves;

import java.util.List;

/** The progress of the ring towards the spec. */
public sealed interface MoveProgress {
    /** The ring matches the spec. */
    record Complete() implements MoveProgress {}

    /** This reconciliation did not compare the ring with the spec. */
    record Unknown() implements MoveProgress {}

    /**
     * The ring is changing.
     *
     * @param type the operation type, in CamelCase
     * @param goal identifies the operation; a different goal starts a new one
     * @param partitionsMoving number of partitions that are moving now
     * @param copiesLeft number of replicas that still have to be copied
     * @param bytesLeft estimated size of those replicas
     * @param waitingFor the condition that blocks the next step; empty if a step is running
     * @param pending the remaining membership changes
     */
    record InProgress(
            String type,
            String goal,
            int partitionsMoving,
            int copiesLeft,
            long bytesLeft,
            String waitingFor,
            PendingChanges pending)
            implements MoveProgress {}

    /**
     * @param joining pods that will become members, including pods that do not exist yet
     * @param leaving members that will leave
     * @param lowestCopies the lowest replica count that any partition will have during the operation
     */
    record PendingChanges(List<String> joining, List<String> leaving, int lowestCopies) {
        public PendingChanges {
            joining = List.copyOf(joining);
            leaving = List.copyOf(leaving);
        }
    }
}
