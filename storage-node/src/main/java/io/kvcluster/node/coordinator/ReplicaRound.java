package io.kvcluster.node.coordinator;

import io.kvcluster.node.seams.Loop;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to a partition's replicas and counts the responses. It contacts as few as needed: this node first,
 * then live replicas before suspected ones. Each failure adds one replica, and a slow response adds all. While a
 * response is outstanding, failed replicas are retried, because they may have reconnected. Confined to the operation's
 * loop.
 */
final class ReplicaRound {
    interface Question {
        /** Sends the request. {@link #answered} or {@link #refused} must follow. */
        void ask(int replica);
    }

    /** The retry delay doubles this many times, to 0.8 s by default. */
    private static final int DOUBLINGS = 4;

    private static final byte UNASKED = 0;
    private static final byte ASKED = 1;
    private static final byte REFUSED = 2;

    private final Replication replication;
    private final Question question;
    private final byte[] states;
    private int rounds;
    private int outstanding;
    private int answered;
    private int needed;
    private boolean stopped;
    /** A replica was {@link #withdrawn}, so it is retried even if no response is outstanding. */
    private boolean persists;

    private Loop.@Nullable Timer hedge;
    private Loop.@Nullable Timer again;

    ReplicaRound(Replication replication, Question question) {
        this.replication = replication;
        this.question = question;
        this.states = new byte[replication.replicas().size()];
    }

    /** Sends requests until {@code needed} responses have arrived or are outstanding. */
    void need(int needed) {
        this.needed = needed;
        askMissing();
        if (hedge == null && answered < needed) {
            hedge = replication.loop().after(replication.node().settings().hedgeAfter(), this::askAll);
        }
    }

    void answered() {
        outstanding--;
        answered++;
    }

    /** Records a failure and contacts another replica if there is one. */
    void refused(int replica) {
        outstanding--;
        refusedNow(replica);
    }

    /** Discards a response whose values could not be fetched. The replica counts as failed and is always retried. */
    void withdrawn(int replica) {
        answered--;
        persists = true;
        refusedNow(replica);
    }

    /** Contacts one additional replica, if there is one. */
    void oneMore() {
        int replica = next();
        if (replica >= 0 && !stopped) {
            ask(replica);
        }
    }

    private void refusedNow(int replica) {
        states[replica] = REFUSED;
        askMissing();
        if (again == null && !stopped && answered < needed && (outstanding > 0 || persists) && next() < 0) {
            long wait = waitBefore(rounds++, replication.node().settings());
            again = replication.loop().after(wait, this::askRefused);
        }
    }

    /** The backoff before the given retry round. */
    static long waitBefore(int round, OperationSettings settings) {
        return settings.retryAfter() << Math.min(round, DOUBLINGS);
    }

    /** The number of responses. */
    int count() {
        return answered;
    }

    /** Whether the required responses can no longer arrive. An outstanding response may only be slow. */
    boolean hopeless() {
        return answered < needed && outstanding == 0 && next() < 0 && !(persists && again != null);
    }

    void stop() {
        stopped = true;
        if (hedge != null) {
            hedge.cancel();
        }
        if (again != null) {
            again.cancel();
        }
    }

    private void askMissing() {
        while (answered + outstanding < needed) {
            int replica = next();
            if (replica < 0) {
                return;
            }
            ask(replica);
        }
    }

    private void askAll() {
        if (next() >= 0 && answered < needed) {
            replication.trace().hedged();
        }
        for (int replica = next(); replica >= 0 && answered < needed; replica = next()) {
            ask(replica);
        }
    }

    private void askRefused() {
        again = null;
        persists = false;
        for (int replica = 0; replica < states.length; replica++) {
            if (states[replica] == REFUSED && answered < needed && !stopped) {
                ask(replica);
            }
        }
    }

    private void ask(int replica) {
        states[replica] = ASKED;
        outstanding++;
        question.ask(replica);
    }

    private int next() {
        int dead = -1;
        for (int i = 0; i < states.length; i++) {
            int replica =
                    // starting at this node spreads the load across coordinators
                    (replication.self() + i) % states.length;
            if (states[replica] == UNASKED && replication.isReader(replica)) {
                if (replication.isUp(replica)) {
                    return replica;
                }
                dead = replica;
            }
        }
        return dead;
    }
}
