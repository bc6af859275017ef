package io.kvcluster.node.peer;

import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.peer.PeerMessage;
import org.jspecify.annotations.Nullable;

/** The other stores, as rooms above see them: ask, tell, and whether they are alive. */
public interface Peers {
    /**
     * Asks a peer on the foreground lane. Exactly one call of {@code listener} follows, on {@code loop}, never before this
     * returns, at most 20 ms after {@code deadlineNanos} (of the node's monotonic clock).
     *
     * @param request its epoch, partition and body; its id and deadline are set here
     * @param loop one of the loops that the room was made for, and the current one
     */
    void ask(String storeId, PeerMessage.Builder request, Loop loop, long deadlineNanos, AnswerListener listener);

    /** As {@link #ask} on the bulk lane, which is opened by the first need of it; until it is open: NOT_SENT. At most 64 KiB. */
    void askInBulk(String storeId, PeerMessage.Builder request, Loop loop, long deadlineNanos, AnswerListener listener);

    /** Sends a message that expects no answer, best effort. False: it certainly never leaves this node. Any thread. */
    boolean tell(String storeId, PeerMessage.Builder message);

    /** Why nothing may be coordinated here now: the clock is out of step with the majority's. Null while it may. Any thread. */
    default @Nullable String outOfStep() {
        return null;
    }

    /** What the store sent could not be read, and counts as refused. Logged once for each link. Any thread. */
    default void unreadable(String storeId, UnreadableException what) {}

    /** Whether a frame of the store was heard within suspectAfter; true for the own store. Any thread. */
    boolean isUp(String storeId);

    /** Whether the store serves clients, by its last heartbeat; one that is about to stop says that it does not. Any thread. */
    default boolean isReady(String storeId) {
        return isUp(storeId);
    }

    /** Whether messages can leave for the store now. A process that ended is noticed so long before it counts as down. Any thread. */
    default boolean isLinked(String storeId) {
        return true;
    }

    /** Whether the store, which may be this one, refuses new values for lack of space, by its last heartbeat. Any thread. */
    default boolean isDiskFull(String storeId) {
        return false;
    }

    /** Where the store is reached now; empty while it is not linked. Any thread. */
    default String address(String storeId) {
        return "";
    }

    /**
     * The newest ring epoch under which the store said that it held nothing of partitions that it had left, or had yet to begin to copy;
     * 0 while it said none. Never goes back: a store that holds nothing of a partition gets nothing of it before the partition changes again.
     * Any thread.
     */
    long gaveUpTo(String storeId);

    /** The newest protocol that the store and this node both speak; 0 while nothing is known of it. Any thread. */
    int protocol(String storeId);

    /** Whether the store refuses peers that speak only protocols before this one. Any thread. */
    default boolean requires(int protocol, String storeId) {
        return false;
    }
}
