package io.kvcluster.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.ring.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks each rule against all subsets of the replicas, for every replication factor and pair of quorums. */
class QuorumNeedsTest {
    private static final int MAX_REPLICAS = 7;

    /** Quorums that do not overlap guarantee nothing, so only majorities count in the last row. */
    @ParameterizedTest
    @CsvSource({"2, 2, 2, 2", "1, 3, 3, 2", "3, 1, 3, 3", "3, 3, 2, 3", "1, 1, 2, 2"})
    void threeReplicas(int read, int write, int barrier, int copy) {
        assertThat(needs(3, read, write, false).barrier()).isEqualTo(barrier);
        assertThat(needs(3, read, write, false).copy()).isEqualTo(copy);
    }

    @Test
    void barrierFenceAndCopyAreTheSmallestSetsThatMeetEveryQuorum() {
        for (QuorumNeeds set : all(false)) {
            int n = set.size();
            int majority = smallestMeeting(n, 0);
            boolean overlap = alwaysMeet(n, set.read(), set.write());
            int read = overlap ? set.read() : majority;
            int write = overlap ? set.write() : majority;
            assertThat(set.majority()).as("%s", set).isEqualTo(majority);
            assertThat(set.barrier()).as("%s", set).isEqualTo(smallestMeeting(n, majority, read, write));
            assertThat(set.fence()).as("%s", set).isEqualTo(smallestMeeting(n, 0, majority, read, write));
            // A read makes its result durable on enough replicas to meet every later read.
            assertThat(set.copy())
                    .as("%s", set)
                    .isEqualTo(smallestMeeting(
                            n, majority, smallestMeeting(n, majority), write, smallestMeeting(n, read)));
        }
    }

    @Test
    void electionsMeetEachOtherAndEveryCommit() {
        for (boolean singleLeader : List.of(false, true)) {
            for (QuorumNeeds set : all(singleLeader)) {
                int n = set.size();
                assertThat(set.election()).as("%s", set).isEqualTo(smallestMeeting(n, 0, set.commit()));
                assertThat(set.completeVotes()).as("%s", set).isEqualTo(smallestMeeting(n, set.commit()));
                assertThat(set.confirmations()).as("%s", set).isEqualTo(smallestMeeting(n, set.election()));
                assertThat(alwaysMeet(n, set.barrier(), set.commit()))
                        .as("%s", set)
                        .isTrue();
                assertThat(alwaysMeet(n, set.barrier(), set.election()))
                        .as("%s", set)
                        .isTrue();
                assertThat(alwaysMeet(n, set.copy(), set.commit()))
                        .as("%s", set)
                        .isTrue();
            }
        }
    }

    @Test
    void aLoweredCommitQuorumStillMeetsTheElectionsOfTheOldOne() {
        for (QuorumNeeds source : all(true)) {
            for (int write = 1; write <= source.size(); write++) {
                int commit = source.commitWhileLoweringTo(needs(source.size(), 1, write, true));
                assertThat(commit)
                        .as("%s to %d", source, write)
                        .isBetween(Math.min(write, source.write()), source.write());
                assertThat(alwaysMeet(source.size(), commit, source.election()))
                        .as("%s to %d", source, write)
                        .isTrue();
            }
        }
    }

    /** @param sizes the sizes of the sets to meet; 0 stands for another set of the returned size */
    private static int smallestMeeting(int replicas, int... sizes) {
        return IntStream.rangeClosed(1, replicas)
                .filter(size ->
                        IntStream.of(sizes).allMatch(other -> alwaysMeet(replicas, size, other == 0 ? size : other)))
                .findFirst()
                .orElseThrow();
    }

    private static boolean alwaysMeet(int replicas, int one, int other) {
        return subsets(replicas, one)
                .allMatch(first -> subsets(replicas, other).allMatch(second -> (first & second) != 0));
    }

    private static IntStream subsets(int replicas, int size) {
        assertThat(size).isBetween(1, replicas);
        return IntStream.range(0, 1 << replicas).filter(bits -> Integer.bitCount(bits) == size);
    }

    private static List<QuorumNeeds> all(boolean singleLeader) {
        List<QuorumNeeds> all = new ArrayList<>();
        for (int n = 1; n <= MAX_REPLICAS; n++) {
            for (int read = 1; read <= n; read++) {
                for (int write = 1; write <= n; write++) {
                    all.add(needs(n, read, write, singleLeader));
                }
            }
        }
        return all;
    }

    private static QuorumNeeds needs(int replicas, int read, int write, boolean singleLeader) {
        return new QuorumNeeds(Collections.nCopies(replicas, Member.getDefaultInstance()), read, write, singleLeader);
    }
}
