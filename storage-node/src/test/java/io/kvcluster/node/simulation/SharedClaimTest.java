package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A caller's idempotency key whose claim is in another partition of the request's log (ADR 54). */
class SharedClaimTest extends SharedLogScript {
    private final Key other = script.keyOf(0);

    SharedClaimTest() {
        super(3, NodeSetup.DEFAULT.with(NodeSetup.DEFAULT.groups().withReceiptMillis(4_000)));
        share();
        script.awaitSettled();
        submit(first, increment(key, other));
        assertAllCommit();
    }

    private static Transaction keyed(Transaction txn) {
        return txn.with(new Transaction.Idempotency(TwoPhaseScript.keyClaimedIn(2), 0, ""));
    }

    @Test
    void aNewRequestAndItsReplayNeedNoSeparateClaim() {
        gate.hold(TwoPhaseScript.STEP);

        submit(second, keyed(increment(key)));
        assertAllCommit();
        submit(second, keyed(increment(key)));
        assertAllCommit();

        assertValue(first, "2");
    }

    @Test
    void concurrentFormsOfARequestApplyOnce() {
        for (SimMachine machine : script.cluster.machines) {
            submit(machine, keyed(increment(key, other)));
            submit(machine, keyed(increment(other, key)));
        }

        assertAllCommit();
        assertValue(first, "2");
        assertThat(script.cluster.machines).allMatch(machine -> machine.countedRefusals == 0);
    }

    @Test
    void aDifferentRequestWithAnotherHomeIsRefused() {
        submit(second, keyed(increment(other)));
        assertAllCommit();

        submit(second, keyed(increment(key)));
        awaitOutcomes();

        assertValue(first, "1");
        StrongScript.refused(outcomes.getLast(), Reason.IDEMPOTENCY_KEY_REUSED);
    }

    @Test
    void aClaimSurvivesAForcedRecovery() {
        submit(second, keyed(increment(key, other)));
        assertAllCommit();

        script.operator.forceRecovery(Set.of());
        script.await("all nodes have recovered", () -> script.allNodesUse(script.ring()));
        submit(second, keyed(increment(other, key)));

        assertAllCommit();
        assertValue(first, "2");
    }

    /** The home of the second form has never had a receipt, so only the claim's partition knows that it is too late. */
    @Test
    void aLateRepetitionInAnotherFormIsNotApplied() {
        Transaction.Idempotency request = new Transaction.Idempotency(TwoPhaseScript.keyClaimedIn(2), 0, "")
                .firstSentAt(StrongScript.core(first).nowMillis());
        submit(second, increment(key, other).with(request));
        assertAllCommit();
        script.cluster.world.runForMillis(12_000);

        submit(second, increment(other, key).with(request));
        awaitOutcomes();

        assertValue(first, "2");
        assertThat(outcomes.getLast()).isInstanceOf(Outcome.Unknown.class);
    }
}
