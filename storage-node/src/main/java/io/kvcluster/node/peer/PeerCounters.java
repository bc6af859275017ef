package io.kvcluster.node.peer;

import java.util.concurrent.atomic.LongAdder;

/** Metric counters, cumulative since startup. Thread-safe. */
public final class PeerCounters {
    public final LongAdder framesSent = new LongAdder();
    public final LongAdder framesReceived = new LongAdder();
    public final LongAdder messagesSent = new LongAdder();
    public final LongAdder messagesReceived = new LongAdder();
    /** Requests that were not sent, because a queue or its memory was full. */
    public final LongAdder requestsRejected = new LongAdder();

    public final LongAdder requestsTimedOut = new LongAdder();
    public final LongAdder requestsLost = new LongAdder();
    /** Requests of this node that it addressed to a relay. */
    public final LongAdder requestsRelayed = new LongAdder();
    /** Frames rejected because their HLC was too far ahead. */
    public final LongAdder framesSkewed = new LongAdder();
    /** Links rejected because of a different cluster, an incompatible protocol or a restored store. */
    public final LongAdder hellosRejected = new LongAdder();

    /** Messages of an unknown type, and responses that cannot belong to a request from this node. */
    public final LongAdder messagesUnknown = new LongAdder();

    /** Malformed requests and responses. They are treated as rejections. */
    public final LongAdder messagesMalformed = new LongAdder();

    public final LongAdder linksOpened = new LongAdder();
    public final LongAdder linksClosed = new LongAdder();
    /** New connections that were accepted as the replacement for a link's connection. */
    public final LongAdder linksRenewed = new LongAdder();

    PeerCounters() {}
}
