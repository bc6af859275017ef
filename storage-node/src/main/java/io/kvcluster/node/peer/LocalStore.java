package io.kvcluster.node.peer;

/** What this store says of itself in a Hello and in heartbeats. Any thread. */
public interface LocalStore {
    /** The pod. */
    String name();

    /** 16 lower-case hex digits. */
    String storeId();

    int incarnation();

    /** The earliest protocol that it speaks. */
    default int protocolMin() {
        return Handshake.PROTOCOL_MIN;
    }

    /** Empty before the first ring. */
    String clusterId();

    /** The stable host name by which the ring knows this node. */
    String address();

    /** Never goes back, restarts included: peers refuse a store whose value did (a restored volume). */
    long durableLsn();

    /** Serves clients. */
    boolean ready();

    /** Refuses new values for lack of space. */
    default boolean diskFull() {
        return false;
    }

    /** The newest ring epoch under which it held nothing that others wait for; see {@link Peers#gaveUpTo}. */
    long gaveUpTo();
}
