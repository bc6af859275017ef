package io.kvcluster.node.feed;

import io.kvcluster.ring.ListingQuorum;

/**
 * Tracks the rounds of a feed. A round is complete for a partition when the responses of a {@link ListingQuorum} of its replicas
 * are delivered, each to a poll sent after the round began. The consumer then has every write that was acknowledged at
 * quorum or above before the round.
 *
 * <p>The first round is urgent: polls return immediately, and leaders confirm their leadership. Later rounds only detect
 * stalls. They use the polls that are sent anyway, until they take too long.
 */
final class Rounds {
    private final Feed feed;
    private final FeedServices services;
    private int current = 1;
    private int incompletePartitions;
    private boolean urgent = true;
    private boolean caughtUp;
    /** The current round needs every replica instead of a quorum. */
    private boolean needsAll;

    private long startedNanos;

    /** The end of the latest complete round, or of a delay that says nothing about the cluster. */
    private long healthyNanos;

    Rounds(Feed feed, int partitions) {
        this.feed = feed;
        this.services = feed.host().services();
        this.incompletePartitions = partitions;
        this.startedNanos = services.nanos();
        this.healthyNanos = startedNanos;
    }

    int current() {
        return current;
    }

    boolean isUrgent() {
        return urgent && incompletePartitions > 0;
    }

    boolean isComplete(PartitionCursor partition) {
        return partition.completedRound == current;
    }

    /** The feed is waiting for its consumer or is working through a backlog, neither of which is a stall. */
    void excuseDelay() {
        healthyNanos = services.nanos();
    }

    /** A complete response to a poll of the given round was delivered. */
    void onDelivered(ReplicaCursor cursor, int round, boolean leader) {
        cursor.deliveredRound = round;
        if (leader) {
            cursor.confirmedRound = round;
        }
        if (round == current && (urgent || allDelivered(cursor.partition))) {
            evaluate(cursor.partition);
        }
    }

    private boolean allDelivered(PartitionCursor partition) {
        for (int i = 0; i < partition.replicas.size(); i++) {
            if (partition.replicas.get(i).deliveredRound != current) {
                return false;
            }
        }
        return true;
    }

    void evaluate(PartitionCursor partition) {
        if (isComplete(partition)
                || !partition.started
                || !(allDelivered(partition) || (!needsAll && hasQuorum(partition)))) {
            return;
        }
        partition.completedRound = current;
        feed.consumer().onPartitionCaughtUp(partition);
        if (--incompletePartitions > 0) {
            return;
        }
        healthyNanos = services.nanos();
        startNextIfDue(healthyNanos);
        if (!caughtUp) {
            caughtUp = true;
            feed.consumer().onCaughtUp();
        }
    }

    /** <b>Must</b>: a majority is not enough in single-leader mode, where the leader alone may have acknowledged a write. */
    private boolean hasQuorum(PartitionCursor partition) {
        ListingQuorum quorum = new ListingQuorum(feed.ring(), partition.number());
        for (ReplicaCursor cursor : partition.replicas) {
            if (cursor.deliveredRound == current) {
                quorum.add(cursor.member.storeId(), cursor.confirmedRound == current);
            }
        }
        return quorum.isReached();
    }

    /** Starts a round like the first, at whose end the consumer has caught up again. */
    void startUrgent(boolean allReplicas) {
        needsAll = allReplicas;
        startNext(services.nanos(), true);
        caughtUp = false;
        healthyNanos = startedNanos;
        feed.partitions().forEach(this::hurry);
    }

    private void startNextIfDue(long now) {
        if (feed.policy().continuous()
                && incompletePartitions == 0
                && now - startedNanos >= services.settings().pollWait().toNanos() / 2) {
            startNext(now, false);
        }
    }

    private void startNext(long now, boolean isUrgent) {
        current++;
        incompletePartitions = feed.partitions().size();
        urgent = isUrgent;
        startedNanos = now;
    }

    void tick(long now) {
        startNextIfDue(now);
        if (feed.reads().isPaused() || (!feed.policy().continuous() && incompletePartitions == 0)) {
            excuseDelay();
        }
        long stallNanos = services.settings().stallAfter().toNanos();
        if (now - healthyNanos > stallNanos) {
            feed.fail(FeedConsumer.Failure.STALLED);
        } else if (!urgent && incompletePartitions > 0 && now - healthyNanos > stallNanos / 4 * 3) {
            urgent = true;
            feed.partitions().forEach(this::evaluate);
            feed.partitions().stream().filter(_ -> urgent).forEach(this::hurry);
        }
    }

    /** Polls the partition's replicas without waiting, unless its round is complete. */
    void hurry(PartitionCursor partition) {
        if (!isComplete(partition)) {
            for (ReplicaCursor cursor : partition.replicas) {
                cursor.urgent = true;
                cursor.member.wake();
            }
        }
    }
}
