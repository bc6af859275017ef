package io.kvcluster.node.consensus;

/** Rules on which the safety of keys rests that a group takes over. Production keeps all; tests take one away and must notice. */
public enum GroupRule {
    /** So many replicas are fenced that each quorum of writes, and each of reads, meets one. */
    FENCE_EACH_QUORUM,
    /** While a partition moves, also the replicas that it moves to are fenced. */
    FENCE_BOTH_SETS,
    /** A replica tells what it holds only behind its fence. */
    ANSWER_BEHIND_THE_FENCE,
    /** A leader that lost its place meanwhile may not use the answers: another may have taken the key over, and changed it. */
    TAKE_OVER_IN_ONE_TERM,
    /** A condition is judged by the latest entry of the key, committed or not. */
    JUDGE_BY_THE_WHOLE_LOG,
    /** A write is acknowledged when its entry is committed. */
    ANSWER_WHAT_IS_COMMITTED,
    /** Until the first entry of a key is committed, the copy still has what one replica of the quorums had. */
    READ_AFTER_THE_TAKE_OVER,
    /** That a condition does not hold is an answer like that of a read: the leader must still lead. */
    CONFIRM_A_MISMATCH
}
