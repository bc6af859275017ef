package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.RequestContext.Condition;
import io.kvcluster.node.version.KeyRecord;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The partitions' Raft groups, as coordinators use them. On the partition's loop, where answers come back. */
public interface GroupLeaders {
    /** Why no group can begin: members that do not know how, or that nobody has heard yet. Null when each can. */
    @Nullable String missing();

    /** The store that leads the partition's group; null while this node knows none. */
    @Nullable String leader(int partition);

    /** The copy here shows the group's write of this version, or a later one. */
    boolean holds(int partition, Key key, long version);

    /**
     * Runs when the copy here shows every write that the group's log here has now: an acknowledged one is in the logs of a majority before it is
     * in their copies.
     *
     * @param then hears whether it does; false after a while without a leader
     */
    void whenShown(int partition, Consumer<Boolean> then);

    /** Reports whether this node leads the group, confirmed after the call, and its index includes every committed entry. */
    void confirmLeadership(int partition, Consumer<Boolean> then);

    /** What the key is when every write that has ended before is there. Only the leader answers. */
    void read(int partition, Key key, Answer answer);

    /** Only the leader does it. */
    void write(int partition, Write write, Answer answer);

    /** @param value null deletes.  */
    record Write(
            Key key,
            byte @Nullable [] value,
            Expiry expiry,
            @Nullable Condition condition) {}

    /** Receives one outcome, unless it is abandoned first. A write whose leader lost its place may wait long. */
    interface Answer {
        /** The deadline has passed. A write that has not been proposed yet never will be. */
        boolean isAbandoned();

        /** The write is about to enter the log; until then it cannot take effect. */
        void proposed();

        /** @param record null when nothing was ever written. @param decidedMillis when it was decided what has expired */
        void read(@Nullable KeyRecord record, long decidedMillis);

        /** Enough replicas hold it. */
        void written(KeyRecord record);

        /** The condition does not hold. @param version the present one; 0 when the key has no value */
        void mismatch(long version);

        /** Nothing was changed, nor ever will be. */
        void refused(Unserved why);

        /** The leader is none any more, and does not hear what becomes of the write. */
        void unknown();
    }

    /** Why the leader did nothing. */
    enum Unserved {
        /** Another replica leads the group, or none does. */
        NOT_THE_LEADER,
        /** The group has no leader, and too few voters are reachable to elect one. */
        NO_QUORUM,
        /** The leader reaches too few replicas to commit, or to take the key over. */
        TOO_FEW_REPLICAS,
        /** Its index is being built, or its copy is in doubt. */
        CANNOT_SAY,
        /** Too many writes wait for the other replicas. */
        OVERLOADED,
        /** The leader's disk is full, or those of so many replicas that a value cannot be committed. */
        DISK_FULL,
        /** The key may have siblings, which a group does not keep. */
        NEEDS_LAST_WRITER_WINS
    }

    /** Of a node without groups. */
    GroupLeaders NONE = new GroupLeaders() {
        @Override
        public String missing() {
            return "this node has no groups";
        }

        @Override
        public @Nullable String leader(int partition) {
            return null;
        }

        @Override
        public boolean holds(int partition, Key key, long version) {
            return false;
        }

        @Override
        public void whenShown(int partition, Consumer<Boolean> then) {
            then.accept(true);
        }

        @Override
        public void confirmLeadership(int partition, Consumer<Boolean> then) {
            then.accept(false);
        }

        @Override
        public void read(int partition, Key key, Answer answer) {
            answer.refused(Unserved.NOT_THE_LEADER);
        }

        @Override
        public void write(int partition, Write write, Answer answer) {
            answer.refused(Unserved.NOT_THE_LEADER);
        }
    };
}
