package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import java.util.function.Consumer;

/** For tests of leaderless quorums: no Raft group ever has a leader. */
final class NoGroups implements GroupLeaders {
    @Override
    public String leader(int partition) {
        return null;
    }

    @Override
    public boolean holds(int partition, Key key, long version) {
        return false;
    }

    @Override
    public Outcome.Promotion recentPromotion(int partition, Key key) {
        return null;
    }

    @Override
    public void whenLogIsStored(int partition, Consumer<Boolean> then) {
        then.accept(true);
    }

    @Override
    public void confirmLeadership(int partition, Consumer<Boolean> then) {
        then.accept(false);
    }

    @Override
    public void read(int partition, Key key, Callback callback) {
        callback.refused(LeaderRefusal.NOT_THE_LEADER);
    }

    @Override
    public void write(int partition, Write write, Callback callback) {
        callback.refused(LeaderRefusal.NOT_THE_LEADER);
    }
}
