package io.kvcluster.node.coordinator;

import io.kvcluster.node.seams.Loop;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to a partition's replicas and counts the responses. It contacts as few as needed: this node first,
 * then warm replicas from near to far, then those that warm up, then suspected ones. Each failure adds one replica, and a
 * slow response adds all. While a response is outstanding, failed replicas are retried, because they may have
 * reconnected. Confined to the operation's loop.
 */
final class ReplicaRound {
    interface Request {
        /** Sends the request. {@link #responses} or {@link #refused} must follow. */
        void sendTo(int replica);
    }

    /** The retry delay doubles this many times, to 0.8 s by default. */
    private static final int DOUBLINGS = 4;

    private static final byte UNASKED = 0;
    private static final byte ASKED = 1;
    private static final byte REFUSED = 2;

    private final ReplicaSet replication;
    private final Request request;
    private final byte[] states;
    private int rounds;
    private int outstanding;
    private int responses;
    private int needed;
    private boolean stopped;
    /** A replica was {@link #withdrawn}, so it is retried even if no response is outstanding. */
    private boolean mustRetry;

    private Loop.@Nullable Timer hedge;
    private Loop.@Nullable Timer retryTimer;

    ReplicaRound(ReplicaSet replication, Request request) {
        this.replication = replication;
        this.request = request;
        this.states = new byte[replication.replicas().size()];
    }

    /** Sends requests until {@code needed} responses have arrived or are outstanding. */
    void start(int needed) {
        this.needed = needed;
        sendAsNeeded();
        if (hedge == null && responses < needed) {
            hedge = replication.loop().schedule(hedgeDelayNanos(), this::hedge);
        }
    }

    private long hedgeDelayNanos() {
        int asked = 0;
        for (int replica = 0; replica < states.length; replica++) {
            asked |= states[replica] == ASKED ? 1 << replica : 0;
        }
        return replication.slowAfterNanos(asked, replication.node().settings().hedgeAfterNanos());
    }

    void onResponse() {
        outstanding--;
        responses++;
    }

    /** Records a failure and contacts another replica if there is one. */
    void refused(int replica) {
        outstanding--;
        markFailed(replica);
    }

    /** Discards a response whose values could not be fetched. The replica counts as failed and is always retried. */
    void withdrawn(int replica) {
        responses--;
        mustRetry = true;
        markFailed(replica);
    }

    /** Contacts one additional replica, if there is one. */
    void addReplica() {
        int replica = next();
        if (replica >= 0 && !stopped) {
            send(replica);
        }
    }

    private void markFailed(int replica) {
        states[replica] = REFUSED;
        sendAsNeeded();
        if (retryTimer == null && !stopped && responses < needed && (outstanding > 0 || mustRetry) && next() < 0) {
            long wait = backoffNanos(rounds++, replication.node().settings());
            retryTimer = replication.loop().schedule(wait, this::retryFailed);
        }
    }

    /** The backoff before the given retry round. */
    static long backoffNanos(int round, OperationSettings settings) {
        return settings.retryAfterNanos() << Math.min(round, DOUBLINGS);
    }

    /** The number of responses. */
    int count() {
        return responses;
    }

    /** Whether the required responses can no longer arrive. An outstanding response may only be slow. */
    boolean isHopeless() {
        return responses < needed && outstanding == 0 && next() < 0 && !(mustRetry && retryTimer != null);
    }

    void stop() {
        stopped = true;
        if (hedge != null) {
            hedge.cancel();
        }
        if (retryTimer != null) {
            retryTimer.cancel();
        }
    }

    private void sendAsNeeded() {
        while (responses + outstanding < needed) {
            int replica = next();
            if (replica < 0) {
                return;
            }
            send(replica);
        }
    }

    private void hedge() {
        if (next() >= 0 && responses < needed) {
            replication.trace().hedged();
        }
        for (int replica = next(); replica >= 0 && responses < needed; replica = next()) {
            send(replica);
        }
    }

    private void retryFailed() {
        retryTimer = null;
        mustRetry = false;
        for (int replica = 0; replica < states.length; replica++) {
            if (states[replica] == REFUSED && responses < needed && !stopped) {
                send(replica);
            }
        }
    }

    private void send(int replica) {
        states[replica] = ASKED;
        outstanding++;
        request.sendTo(replica);
    }

    private int next() {
        int self = replication.self();
        if (states[self] == UNASKED && replication.isReader(self)) {
            return self; // even while this node warms up, because a local read costs it less than a request
        }
        int live = 0;
        int dead = -1;
        for (int i = 0; i < states.length; i++) {
            int replica = (self + i) % states.length; // starting at this node spreads the load across coordinators
            if (states[replica] == UNASKED && replication.isReader(replica)) {
                if (replication.isUp(replica)) {
                    live |= 1 << replica;
                } else {
                    dead = replica;
                }
            }
        }
        return live == 0 ? dead : replication.preferred(live, self);
    }
}
