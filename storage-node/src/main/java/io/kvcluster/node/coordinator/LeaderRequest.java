package io.kvcluster.node.coordinator;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Expiry;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.wire.ForwardCodec;
import io.kvcluster.proto.peer.ForwardAnswer;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Routes one operation to the partition's Raft leader, on this node or another. While no leader is known it retries
 * until the deadline, so a failover adds latency but no errors. A write that may have arrived is resent only if it has an idempotency key.
 */
final class LeaderRequest implements GroupLeaders.TxnCallback {
    /** Refusals that describe the partition. Any other one means that the node cannot lead now. */
    private static final Set<Reason> LEADERS_REASONS = EnumSet.of(
            Reason.DISK_FULL,
            Reason.OVERLOADED,
            Reason.CANNOT_SAY,
            Reason.NOT_ENOUGH_REPLICAS,
            Reason.LINK_DOWN,
            Reason.NO_LEADER,
            Reason.TIMEOUT,
            Reason.NOT_BUILT);

    /**
     * An election or a leadership transfer usually takes a few milliseconds. A request that has already waited longer also
     * retries later: its leader may have lost its peers, and a write that is forwarded to them would have an unknown outcome.
     */
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** A write is not retried this close to its deadline, where a late response would turn a refusal into an unknown outcome. */
    private static final long MIN_WRITE_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Execution execution;
    private final ReplicaSet.NodeServices node;
    private final GroupLeaders groups;
    private final long startNanos;
    private final boolean leaderOnly;
    private final Loop.Timer deadline;
    private int tries;
    /** A leader may have accepted the write, and its outcome is not known yet. */
    private boolean mayBeAccepted;

    private boolean finished;

    /** What the leader has reported about the receipt, for the outcome that follows. */
    private Outcome.ReceiptState receipt = Outcome.ReceiptState.UNREAD;

    /** An earlier try of a request with an idempotency key ended like this. */
    private Outcome.@Nullable Unknown unsettled;
    /** The latest refusal that is more specific than a missing leader. */
    private Outcome.@Nullable NotApplied refusal;

    /** @param leaderOnly refuse with the leader's address instead of forwarding */
    LeaderRequest(Execution execution, ReplicaSet.NodeServices node, GroupLeaders groups, boolean leaderOnly) {
        execution.useReceipt();
        this.execution = execution;
        this.node = node;
        this.groups = groups;
        this.leaderOnly = leaderOnly;
        this.startNanos = node.clock().nanos();
        long left = execution.deadlineNanos() - startNanos;
        this.deadline = execution.loop().schedule(Math.max(0, left), this::expire);
    }

    void start() {
        Ring ring = node.rings().current();
        int partition = execution.partition();
        String leader = groups.leader(partition);
        if (execution.isForLeader()) {
            if (ring.isHolder(partition, node.storeId())) {
                serveLocally();
            } else {
                refused(GroupLeaders.LeaderRefusal.NOT_THE_LEADER);
            }
            return;
        }
        if (leaderOnly && !isCutOffFromLeader(ring, leader)) {
            serveLocallyOrRedirect(ring, leader);
            return;
        }
        Member target = target(ring, leader);
        if (target.getStoreId().equals(node.storeId())) {
            serveLocally();
        } else {
            forward(ring, target);
        }
    }

    /** A follower without a link to its leader forgets it, and then cannot name it in a redirect. */
    private boolean isCutOffFromLeader(Ring ring, @Nullable String leader) {
        return leader == null
                && ring.isHolder(execution.partition(), node.storeId())
                && ring.holders(execution.partition()).stream().anyMatch(this::isRelayed);
    }

    /** A write at level local takes no relay, because it would not reach this node's replica. */
    private boolean isRelayed(Member member) {
        return node.peers().isRelayed(member.getStoreId())
                && !(execution.level() == ConsistencyLevel.LOCAL && execution.isWrite());
    }

    /** While no leader is known, the local attempt triggers an election. */
    private void serveLocallyOrRedirect(Ring ring, @Nullable String leader) {
        int partition = execution.partition();
        Member named = ring.holders(partition).stream()
                .filter(member -> member.getStoreId().equals(leader))
                .findFirst()
                .orElse(ring.primary(partition));
        boolean leads = node.storeId().equals(leader);
        boolean leaderless = leader == null || !node.peers().isReachable(leader);
        if (ring.isHolder(partition, node.storeId()) && (leads || leaderless)) {
            serveLocally();
            return;
        }
        String reached = node.peers().address(named.getStoreId());
        finish(Outcome.NotApplied.notLeader(
                node.name(), new Outcome.Leader(named.getName(), reached.isEmpty() ? named.getAddress() : reached)));
    }

    /**
     * The leader, or each replica in turn if the leader is unknown or down, the warm ones first. A request to a replica
     * triggers an election, whereas a write to a leader that is down would have an unknown outcome. A follower that
     * knows no leader starts with a replica behind a relay, because it would know of any other.
     */
    private Member target(Ring ring, @Nullable String leader) {
        List<Member> members = ring.holders(execution.partition());
        for (Member member : members) {
            if (member.getStoreId().equals(leader) && (node.peers().isUp(member.getStoreId()) || isRelayed(member))) {
                return member;
            }
        }
        List<Member> warmFirst = new ArrayList<>(members.size());
        int warm = 0;
        for (Member member : members) {
            warmFirst.add(node.peers().isWarmingUp(member.getStoreId()) ? warmFirst.size() : warm++, member);
        }
        if (isCutOffFromLeader(ring, leader)) {
            warmFirst.sort(Comparator.comparing(member -> !isRelayed(member)));
        }
        for (int i = 0; i < members.size(); i++) {
            Member member = warmFirst.get((tries + i) % members.size());
            if (node.peers().isReady(member.getStoreId()) || isRelayed(member)) {
                return member;
            }
        }
        return members.get(tries % members.size());
    }

    // --- local leader

    private void serveLocally() {
        execution.trace().requested(node.name(), OperationTrace.Step.LEAD);
        switch (execution.command()) {
            case Command.Get get -> groups.read(execution.partition(), get.key(), this);
            case Command.Put put -> write(put.value(), put.expiry());
            case Command.Delete _ -> write(null, Expiry.NEVER);
            case Command.Txn txn -> node.transactions().transact(execution.partition(), txn.transaction(), this);
        }
    }

    private void write(byte @Nullable [] value, Expiry expiry) {
        Command command = execution.command();
        groups.write(
                execution.partition(),
                new GroupLeaders.Write(
                        command.key(), value, expiry, command.request().condition()),
                this);
    }

    @Override
    public boolean isAbandoned() {
        return finished;
    }

    @Override
    public long deadlineNanos() {
        return execution.deadlineNanos();
    }

    @Override
    public boolean ignoresLocks() {
        return execution.recordRead() != null;
    }

    @Override
    public void proposed() {
        mayBeAccepted = true;
    }

    @Override
    public void read(@Nullable KeyRecord record, long decidedMillis) {
        execution.trace().responded(node.name());
        if (!finished) {
            Outcome outcome = execution.readOutcome(record, decidedMillis, servingInfo());
            Outcome.Promotion promotion = groups.recentPromotion(
                    execution.partition(), execution.command().key());
            finish(promotion != null && outcome instanceof Outcome.Read read ? read.with(promotion) : outcome);
        }
    }

    @Override
    public void written(KeyRecord record) {
        execution.onWritten(record);
        execution.trace().responded(node.name());
        finish(new Outcome.Applied(
                record.greatestHlc(), node.contexts().token(execution.command().key(), record), servingInfo()));
    }

    @Override
    public boolean tryHold(long bytes) {
        return execution.tryHold(bytes);
    }

    @Override
    public void foundNoReceipt() {
        receipt = Outcome.ReceiptState.ABSENT;
    }

    @Override
    public void replaying() {
        receipt = Outcome.ReceiptState.REPLAYED;
        node.events().replayed();
    }

    @Override
    public void committed(long version, List<Transaction.Result> results) {
        execution.onEvaluated();
        execution.trace().responded(node.name());
        finish(new Outcome.Committed(version, results, servingInfo(), receipt == Outcome.ReceiptState.REPLAYED));
    }

    @Override
    public void failed(Outcome.NotApplied error) {
        execution.trace().responded(node.name());
        finish(error.with(receipt));
    }

    private Outcome.ServingInfo servingInfo() {
        Ring ring = node.rings().current();
        int partition = execution.partition();
        ConsistencyLevel level = ring.hasSingleLeader(partition) ? execution.level() : ConsistencyLevel.STRONG;
        return new Outcome.ServingInfo(node.name(), level, LeaderErrors.commitQuorum(ring, partition), ring.epoch());
    }

    @Override
    public void mismatch(long version) {
        failed(Outcome.NotApplied.mismatch(version));
    }

    @Override
    public void refused(GroupLeaders.LeaderRefusal why) {
        refusedBy(execution.partition(), why);
    }

    @Override
    public void refusedBy(int partition, GroupLeaders.LeaderRefusal why) {
        mayBeAccepted = false;
        if (finished) {
            return;
        }
        Outcome.NotApplied error = notApplied(partition, why).with(receipt);
        receipt = Outcome.ReceiptState.UNREAD;
        if (execution.isForLeader() || why == GroupLeaders.LeaderRefusal.NO_QUORUM) {
            finish(error);
        } else {
            retryOrFinish(error);
        }
    }

    /** @param why null if the node that was asked is not the leader */
    private void retryOrFinish(Outcome.@Nullable NotApplied why) {
        refusal = why;
        boolean hopeless = why != null
                && (!why.retryable()
                        || (claimsKey() && why.reason() != Reason.NO_LEADER)
                        || why.reason() == Reason.NOT_ENOUGH_REPLICAS
                        || why.reason() == Reason.LINK_DOWN
                        || why.reason() == Reason.TIMEOUT
                        || why.reason() == Reason.NOT_BUILT
                        || (why.reason() == Reason.DISK_FULL
                                && !LeaderErrors.mayFindSpace(node, execution.partition())));
        if (why != null && hopeless) {
            finish(why);
        } else if (why == null || why.reason() == Reason.NO_LEADER) {
            long waitedNanos = node.clock().nanos() - startNanos;
            retryAfter(Math.min(node.settings().retryAfterNanos(), Math.max(FIRST_RETRY_NANOS, waitedNanos)));
        } else {
            retryLater();
        }
    }

    /** Such a request needs its remaining time for a separate claim, without which a refusal stays an unknown outcome. */
    private boolean claimsKey() {
        return unsettled == null
                && execution.command() instanceof Command.Txn txn
                && txn.transaction().ifNew() == Transaction.IfNew.CLAIM_AND_APPLY;
    }

    @Override
    public void unknown() {
        if (execution.command() instanceof Command.Get) {
            refused(GroupLeaders.LeaderRefusal.NOT_THE_LEADER);
        } else {
            resendOrFinish(
                    new Outcome.Unknown(
                            Reason.PEER_LOST,
                            "node " + node.name()
                                    + " lost the leadership of the key's partition during the write; the write may have been applied"));
        }
    }

    private void resendOrFinish(Outcome.Unknown unknown) {
        if (!finished
                && execution.command() instanceof Command.Txn txn
                && txn.transaction().idempotency() != null) {
            unsettled = unknown;
            mayBeAccepted = false;
            retryLater();
        } else {
            finish(unknown);
        }
    }

    private void retryLater() {
        retryAfter(node.settings().retryAfterNanos());
    }

    private void retryAfter(long nanos) {
        tries++;
        execution.loop().schedule(nanos, () -> {
            long left = execution.deadlineNanos() - node.clock().nanos();
            if (!finished && (left >= MIN_WRITE_RETRY_NANOS || execution.command() instanceof Command.Get)) {
                start();
            }
        });
    }

    // --- remote leader

    private void forward(Ring ring, Member to) {
        execution.trace().requested(to.getName(), OperationTrace.Step.FORWARD);
        PeerMessage.Builder message = ReplicaSet.message(ring, execution.trace())
                .setForwardRequest(ForwardCodec.toLeader(execution.command(), execution.recordRead() != null));
        mayBeAccepted = true;
        node.peers()
                .sendRequest(
                        to.getStoreId(),
                        message,
                        execution.loop(),
                        execution.deadlineNanos(),
                        new PeerResponseListener() {
                            @Override
                            public void onResponse(PeerMessage response) {
                                handleOutcome(decode(to, response.getForwardAnswer()));
                            }

                            @Override
                            public void onFailure(PeerFailure why) {
                                onPeerFailure(to, why);
                            }
                        });
    }

    private Outcome decode(Member from, ForwardAnswer response) {
        RecordRead read = execution.recordRead();
        if (read == null || !response.hasRecord()) {
            return ForwardCodec.decode(response);
        }
        try {
            return read.found(ReadRecord.decode(response.getRecord()), servingInfo());
        } catch (MalformedMessageException bad) {
            node.peers().reportMalformed(from.getStoreId(), bad);
            return new Outcome.Unknown(Reason.INTERNAL, "Raft leader " + from.getName() + " sent a malformed record");
        }
    }

    private void handleOutcome(Outcome outcome) {
        if (outcome instanceof Outcome.NotApplied refused && refused.retryable()) {
            mayBeAccepted = false;
            if (!finished) {
                retryOrFinish(LEADERS_REASONS.contains(refused.reason()) ? refused : null);
            }
        } else if (outcome instanceof Outcome.Unknown unknown && unknown.reason() == Reason.PEER_LOST) {
            resendOrFinish(unknown);
        } else {
            finish(outcome);
        }
    }

    private void onPeerFailure(Member to, PeerFailure why) {
        if (finished) {
            return;
        }
        boolean read = execution.command() instanceof Command.Get;
        if (why == PeerFailure.NOT_SENT || why.isRefusal() || (read && why == PeerFailure.LOST)) {
            mayBeAccepted = false;
            retryLater();
        } else if (why == PeerFailure.LOST) {
            resendOrFinish(new Outcome.Unknown(
                    Reason.PEER_LOST,
                    "lost the connection to Raft leader " + to.getName() + "; the write may have been applied"));
        } else {
            expire();
        }
    }

    // --- completion

    private void expire() {
        boolean write = !(execution.command() instanceof Command.Get);
        if (write && LeaderErrors.lacksSpace(node, execution.partition())) {
            String cause = "partition " + execution.partition()
                    + " has too few replicas with free disk space; increase spec.storage.size";
            finish(
                    mayBeAccepted
                            ? new Outcome.Unknown(Reason.DISK_FULL, cause + "; the write may have been applied")
                            : new Outcome.NotApplied(Reason.DISK_FULL, true, cause));
        } else if (mayBeAccepted && write) {
            finish(new Outcome.Unknown(
                    Reason.TIMEOUT,
                    "the Raft leader did not respond before the deadline; the write may have been applied"));
        } else {
            finish(
                    refusal == null
                            ? notApplied(execution.partition(), GroupLeaders.LeaderRefusal.NOT_THE_LEADER)
                            : refusal);
        }
    }

    private Outcome.NotApplied notApplied(int partition, GroupLeaders.LeaderRefusal why) {
        String leader = partition == execution.partition() ? "node " + node.name() : "another node";
        return LeaderErrors.of(node, partition, leader, why);
    }

    /** <b>Must</b>: only an evaluation settles an earlier unknown outcome. Its errors have an index. */
    private void finish(Outcome outcome) {
        if (!finished) {
            finished = true;
            deadline.cancel();
            completeWhenLocallyVisible(
                    unsettled != null
                                    && outcome instanceof Outcome.NotApplied error
                                    && error.index().isEmpty()
                            ? unsettled
                            : outcome);
        }
    }

    /**
     * A read at level local must see an earlier write at that level, so wait until the local replica has applied it.
     */
    private void completeWhenLocallyVisible(Outcome outcome) {
        boolean late = execution.level() == ConsistencyLevel.LOCAL
                && outcome instanceof Outcome.Applied applied
                && node.rings().current().isHolder(execution.partition(), node.storeId())
                && !groups.holds(execution.partition(), execution.command().key(), applied.version())
                && node.clock().nanos() < execution.deadlineNanos();
        if (late) {
            execution.loop().schedule(node.settings().retryAfterNanos(), () -> completeWhenLocallyVisible(outcome));
        } else {
            execution.complete(outcome);
        }
    }
}
