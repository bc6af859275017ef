package io.kvcluster.raft;

import io.kvcluster.testing.SourcePatch;

/** Planted faults that each break one rule of Raft, with a simulation seed that detects the fault. */
enum RaftFault {
    READ_JOINS_A_ROUND_IN_FLIGHT(
            84,
            patch(
                    "ReadRounds",
                    "nextRound.add(token);",
                    "(inFlight.isEmpty() ? nextRound : inFlight.getLast().tokens()).add(token);")),
    LEARNER_COMMITS(
            1,
            patch(
                    "RaftState",
                    "boolean isCommitQuorum(Predicate<String> holds) {",
                    "boolean isCommitQuorum(Predicate<String> holds) { if (members.learners().stream().anyMatch(holds)) return true;")),
    ACCEPT_RESPONSE_OF_OLD_TERM(677, patch("Raft", "-> {} // obsolete", "-> become(role.receive(from, message));")),
    COMMIT_ENTRY_OF_OLD_TERM(369, patch("Leader", "&& index >= noOpIndex", "")),
    ACKNOWLEDGE_BEFORE_FSYNC(1, patch("Follower", "state.disk.durable() >= message.last()", "true")),
    COUNT_OWN_LOG_BEFORE_FSYNC(2, patch("Leader", "return state.disk.durable();", "return state.log.lastIndex();")),
    VOTE_BEFORE_FSYNC(41, patch("Follower", "state.sendWhenStateIsDurable(candidate,", "state.send(candidate,")),
    READ_BEFORE_FIRST_COMMIT(4, patch("Leader", "return state.commitIndex() >= noOpIndex;", "return true;")),
    READ_WITHOUT_CONFIRMATION(
            1,
            patch(
                    "Leader",
                    "private boolean isConfirmed(long round) {",
                    "private boolean isConfirmed(long round) { if (round >= 0) return true;")),
    VOTE_FOR_STALE_LOG(2, patch("RaftState", "members.isVoter(self) && upToDate", "members.isVoter(self)")),
    VOTE_TWICE(3, patch("RaftState", "votedFor == null || votedFor.equals(candidate)", "true")),
    KEEP_PRE_VOTE_DESPITE_LEADER(
            12,
            patch(
                    "Candidate",
                    "new Follower(state, from).receive(from, message);",
                    "{ Role next = new Follower(state, from).receive(from, message); yield preVote ? this : next; }")),
    COMMIT_UNVERIFIED_ENTRIES(
            1162,
            patch(
                    "Follower",
                    "Math.min(message.commit(), message.last())",
                    "Math.min(message.commit(), state.log.lastIndex())")),
    INCOMPLETE_REPLICA_CAMPAIGNS(
            185, patch("RaftState", "return evidenceFor(log.last());", "return Evidence.COMPLETE;")),
    TRUST_VOTE_OF_INCOMPLETE_REPLICA(
            3, patch("Candidate", "votes.put(voter, evidence)", "votes.put(voter, Evidence.COMPLETE)")),
    KEEP_TERM_ACROSS_RINGS(
            1,
            patch("Raft", "if (later) {", "if (false) {")
                    .and(patch("Raft", "message.term().epoch() == state.members.epoch()", "true"))),
    IGNORE_SECOND_VOTER_SET(2, patch("RaftState", "each : members.sets()", "each : members.sets().subList(0, 1)"));

    final long seed;

    @SuppressWarnings("ImmutableEnumChecker") // SourcePatch is immutable
    final SourcePatch patch;

    RaftFault(long seed, SourcePatch patch) {
        this.seed = seed;
        this.patch = patch;
    }

    private static SourcePatch patch(String className, String original, String replacement) {
        return SourcePatch.replacing("io.kvcluster.raft." + className, original, replacement);
    }
}
