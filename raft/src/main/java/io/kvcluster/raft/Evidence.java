package io.kvcluster.raft;

/** What a granted vote proves about the candidate's log. */
public enum Evidence {
    /** The candidate has every committed entry that the voter ever held. */
    COMPLETE,
    /** The voter lost data, a forced recovery accepted that loss, and the candidate has every committed entry that the voter still holds. */
    LOSS_ACCEPTED,
    /** The voter lost data. Its vote only prevents a second leader in the same term. */
    NONE
}
