package io.kvcluster.raft;

import static io.kvcluster.raft.ScriptedReplica.CONFIG;
import static io.kvcluster.raft.ScriptedReplica.THREE;
import static io.kvcluster.raft.ScriptedReplica.leader;
import static io.kvcluster.raft.ScriptedReplica.term;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.raft.ScriptedReplica.Output;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Elections, leadership transfers and replication while members warm up. */
class WarmUpTest {
    private static Event warmingUp(String members) {
        return new Event.WarmingUp(members.isEmpty() ? Set.of() : Set.of(members.split(" ")), true);
    }

    /** Returns the number of ticks until the replica sends a message of this type. */
    private static int ticksUntil(Class<? extends Message> type, ScriptedReplica replica, String... responding) {
        return IntStream.rangeClosed(1, 1_000)
                .filter(_ -> !replica.ticks(1, responding).recipientsOf(type).isEmpty())
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "b, a, '',    12, 1",
        "c, a, '',    14, 3",
        "b, a, b,     14, 3",
        "c, a, b,     12, 1",
        "c, b, a,     10, 1",
        "a, b, a,     14, 3",
        "b, a, b c,   12, 1",
        "b, a, a b c, 12, 1"
    })
    void aWarmFollowerTakesTheTimeoutOfAnEarlierColdOne(
            String self, String leader, String cold, int afterSilence, int afterLostLink) {
        for (boolean linkLost : List.of(false, true)) {
            ScriptedReplica replica = new ScriptedReplica(self, THREE);
            replica.receive(leader, new Message.ConfirmLeader(term(1), 1, 0));
            replica.step(warmingUp(cold));
            if (linkLost) {
                replica.step(new Event.LinkLost(leader));
            }

            assertThat(ticksUntil(Message.PreVote.class, replica)).isEqualTo(linkLost ? afterLostLink : afterSilence);
        }
    }

    @ParameterizedTest
    @CsvSource({"b, a, ''", "b, a b, a", "a, a, b", "a, a b, ''", "a, a b c, ''", "c, a c, a", "b, c, a"})
    void leadershipGoesToAColdMemberOnlyFromAnotherAndLeavesItIfTheWarmOnesCanCommit(
            String self, String cold, String successor) {
        ScriptedReplica replica = leader(self, THREE);
        replica.step(warmingUp(cold));
        String[] peers =
                Stream.of("a", "b", "c").filter(each -> !each.equals(self)).toArray(String[]::new);

        Output output = replica.ticks(CONFIG.preferredLeaderDelayTicks(), peers);

        assertThat(String.join(" ", output.recipientsOf(Message.TimeoutNow.class)))
                .isEqualTo(successor);
    }

    @Test
    void leadershipReturnsAtARandomTimeAfterTheWarmUp() {
        List<Integer> delays = IntStream.range(0, 10)
                .mapToObj(draws -> {
                    ScriptedReplica b = leader("b", THREE);
                    IntStream.rangeClosed(0, draws).forEach(_ -> b.step(warmingUp("a")));
                    b.ticks(CONFIG.preferredLeaderDelayTicks(), "a", "c");
                    b.step(warmingUp(""));
                    return ticksUntil(Message.TimeoutNow.class, b, "a", "c");
                })
                .toList();

        assertThat(delays).allMatch(ticks -> ticks <= CONFIG.preferredLeaderDelayTicks() / 2);
        assertThat(Set.copyOf(delays)).hasSizeGreaterThan(5);
    }

    @Test
    void aColdFollowerGetsOneAppendAtATimeUntilCommitsNeedIt() {
        ScriptedReplica a = leader("a", THREE);
        a.step(warmingUp("b"));

        assertThat(a.propose(1).recipientsOf(Message.Append.class)).containsExactly("b", "c");
        assertThat(a.propose(1).recipientsOf(Message.Append.class)).containsExactly("c");
        assertThat(a.acknowledge("b", 2, Message.ReplicaState.INITIAL).sentTo("b", Message.Append.class))
                .singleElement()
                .matches(append -> append.entries().size() == 1);

        a.ticks(CONFIG.heartbeatTicks() + 2, "b");
        assertThat(a.propose(1).recipientsOf(Message.Append.class)).contains("b");
        assertThat(a.propose(1).recipientsOf(Message.Append.class)).contains("b");
    }
}
