package io.kvcluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftMembersTest {
    @ParameterizedTest
    @CsvSource({
        "1, '',  a,     true,  false, true",
        "1, '',  a b c, true,  true,  true",
        "2, '',  a,     false, false, false",
        "2, '',  a b,   true,  true,  true",
        "3, '',  a b,   false, true,  true",
        "3, c,   a b,   true,  true,  true",
        "2, c,   a c,   false, false, false",
        "2, b c, a,     true,  true,  true",
        "2, a b c, a b c, false, false, false"
    })
    void quorumsFollowTheCommitQuorumAndIgnoreLostVoters(
            int commitQuorum, String lost, String available, boolean commits, boolean elects, boolean confirms) {
        RaftMembers members = ScriptedReplica.withCommitQuorum(commitQuorum, lost.split(" "));

        assertThat(members.canCommit(available::contains)).isEqualTo(commits);
        assertThat(members.canElect(available::contains)).isEqualTo(elects);
        assertThat(members.canConfirm(available::contains)).isEqualTo(confirms);
    }

    @ParameterizedTest
    @CsvSource({"a b, false", "c d, false", "b c, true", "a d learner, false"})
    void aMovingGroupNeedsAQuorumOfBothSets(String available, boolean enough) {
        RaftMembers members =
                new RaftMembers(1, List.of(VoterSet.of("a", "b", "c"), VoterSet.of("b", "c", "d")), Set.of("learner"));
        Set<String> up = Set.of(available.split(" "));

        assertThat(List.of(
                        members.canCommit(up::contains),
                        members.canElect(up::contains),
                        members.canConfirm(up::contains)))
                .containsOnly(enough);
    }
}
