package io.kvcluster.node.coordinator;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.peer.PeerFailure;
import io.kvcluster.node.peer.PeerResponseListener;
import io.kvcluster.node.peer.Peers;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryQueue;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.node.version.ConflictPolicy;
import io.kvcluster.node.wire.ValueTypes;
import io.kvcluster.proto.peer.Dot;
import io.kvcluster.proto.peer.FoundKey;
import io.kvcluster.proto.peer.KeysAnswer;
import io.kvcluster.proto.peer.KeysQuestion;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.ListingQuorum;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks all nodes for their first keys with a prefix, and responds once every partition has reached its {@link ListingQuorum}. If several
 * replicas report a key, the greatest dot decides whether it is live.
 */
final class KeySearch implements KeyFinder {
    /** The delay before a retry when the nodes have different rings. */
    private static final long RING_POLL_NANOS = 20_000_000;

    /** Allows for a few deleted keys. If there are more, the search is repeated with the largest limit. */
    private static final int SPARE_KEYS = 8;

    private final String name;
    private final String storeId;
    private final Supplier<@Nullable Ring> rings;
    private final Supplier<ConflictPolicy> policies;
    private final LocalKeys own;
    private final Peers peers;
    private final Loop loop;
    private final Clock clock;
    private final NodeHlc hlc;
    private final MemoryAccount account;

    KeySearch(Coordination.Setup setup, LocalKeys own) {
        this.name = setup.nodeName();
        this.storeId = setup.node().storeId();
        this.rings = setup.node().rings();
        this.policies = setup.policies();
        this.own = own;
        this.peers = setup.node().peers();
        this.loop = setup.node().loops().getFirst();
        this.hlc = setup.hlc();
        this.clock = setup.node().clock();
        this.account = setup.node().memory().account(MemoryUse.LISTINGS);
    }

    @Override
    public void find(Query request, Consumer<Result> done) {
        find(request, Math.min(request.limit() + SPARE_KEYS, Limits.KEYS_PER_PAGE), done);
    }

    /** @param replicaLimit the keys that each node returns at most, including deleted ones */
    private void find(Query request, int replicaLimit, Consumer<Result> done) {
        Ring ring = rings.get();
        if (ring == null) {
            done.accept(refused(Reason.NO_RING, "node " + name + " has no ring yet"));
        } else if (!loop.offer(() -> startWithMemory(request, replicaLimit, ring, done))) {
            done.accept(overloaded());
        }
    }

    private void startWithMemory(Query request, int replicaLimit, Ring ring, Consumer<Result> done) {
        long waitNanos = MemoryQueue.waitNanos(request.deadlineNanos() - clock.nanos());
        account.queue().acquire(2 * LocalKeys.USUAL_PAGE_BYTES, Priority.LOW, waitNanos, loop, lease -> {
            if (lease == null) {
                done.accept(overloaded());
            } else {
                new Search(request, replicaLimit, ring, lease, done).start();
            }
        });
    }

    private Result overloaded() {
        return refused(
                Reason.OVERLOADED,
                "node " + name + " is overloaded: too many operations in flight; retry with backoff");
    }

    private static Result refused(Reason reason, String message) {
        return new Result.Refused(new Outcome.NotApplied(reason, true, message));
    }

    /** The search for one page. Confined to the loop. */
    private final class Search {
        private final Query question;
        private final int replicaLimit;
        private final Ring ring;
        private final MemoryLease memory;
        private final Consumer<Result> done;
        private final List<ListingQuorum> quorums = new ArrayList<>();
        private final Map<Key, FoundKey> found = new TreeMap<>();
        private final List<String> unresponsive = new ArrayList<>();
        private long foundBytes;
        private boolean anyOverloaded;
        private boolean limitReached;
        private int uncovered;
        private int waiting;
        private @Nullable Key frontier;
        private boolean ended;
        /** Some node has another ring, so a retry may succeed. */
        private boolean ringsDiffer;

        Search(Query question, int replicaLimit, Ring ring, MemoryLease memory, Consumer<Result> done) {
            this.question = question;
            this.replicaLimit = replicaLimit;
            this.memory = memory;
            this.ring = ring;
            this.done = done;
            for (int partition = 0; partition < ring.partitions(); partition++) {
                quorums.add(new ListingQuorum(ring, partition));
            }
            this.uncovered = ring.partitions();
        }

        void start() {
            KeysQuestion asked = KeysQuestion.newBuilder()
                    .setPrefix(UnsafeByteOperations.unsafeWrap(question.prefix()))
                    .setAfter(question.after()
                            .map(key -> UnsafeByteOperations.unsafeWrap(key.bytes()))
                            .orElse(ByteString.EMPTY))
                    .setLimit(replicaLimit)
                    .build();
            Set<Member> readers = new LinkedHashSet<>();
            quorums.forEach(quorum -> readers.addAll(quorum.members()));
            waiting = readers.size();
            for (Member member : readers) {
                if (member.getStoreId().equals(storeId)) {
                    own.find(
                            asked,
                            ring.epoch(),
                            answer -> loop.post(() -> answered(member, answer)),
                            () -> loop.post(() -> failed(member, PeerFailure.OVERLOADED)));
                } else {
                    ask(member, asked);
                }
            }
        }

        private void ask(Member member, KeysQuestion asked) {
            PeerMessage.Builder message =
                    PeerMessage.newBuilder().setEpoch(ring.epoch()).setKeysQuestion(asked);
            peers.sendRequest(member.getStoreId(), message, loop, question.deadlineNanos(), new PeerResponseListener() {
                @Override
                public void onResponse(PeerMessage answer) {
                    ringsDiffer |= answer.getEpoch() != ring.epoch();
                    Search.this.answered(member, answer.getKeysAnswer());
                }

                @Override
                public void onFailure(PeerFailure why) {
                    failed(member, why);
                }
            });
        }

        private void failed(Member member, PeerFailure why) {
            anyOverloaded |= why == PeerFailure.OVERLOADED;
            answered(member, KeysAnswer.getDefaultInstance());
        }

        /** A response without partitions counts as a failure. */
        private void answered(Member member, KeysAnswer answer) {
            if (ended) {
                return;
            }
            if (answer.getPartitionsCount() == 0) {
                unresponsive.add(member.getName());
            } else {
                count(member, answer);
            }
            if (uncovered == 0) {
                // Must: a delete of a listed key relies on this instead of a version query.
                found.values().stream()
                        .mapToLong(key -> key.getGreatest().getHlc())
                        .max()
                        .ifPresent(hlc::advancePast);
                Result.Page page = page();
                end();
                if (page.keys().size() < question.limit()
                        && page.next().isPresent()
                        && limitReached
                        && replicaLimit < Limits.KEYS_PER_PAGE) {
                    find(question, Limits.KEYS_PER_PAGE, done);
                } else {
                    done.accept(page);
                }
            } else if (!memory.tryGrowTo(foundBytes, Priority.HIGH) || (waiting == 1 && anyOverloaded)) {
                end();
                done.accept(overloaded());
            } else if (--waiting == 0) {
                end();
                if (ringsDiffer && clock.nanos() + RING_POLL_NANOS < question.deadlineNanos()) {
                    loop.schedule(RING_POLL_NANOS, () -> find(question, replicaLimit, done));
                    return;
                }
                done.accept(refused(
                        Reason.NOT_ENOUGH_REPLICAS,
                        "too few replicas of " + uncovered + " partitions could list their keys"
                                + (unresponsive.isEmpty()
                                        ? ""
                                        : "; no response from " + String.join(", ", unresponsive))));
            }
        }

        /** A member that has not responded yet still refers to this search. */
        private void end() {
            ended = true;
            found.clear();
            memory.close();
        }

        private void count(Member member, KeysAnswer answer) {
            Set<Integer> led = Set.copyOf(answer.getLedPartitionsList());
            for (int partition : answer.getPartitionsList()) {
                if (partition >= 0
                        && partition < quorums.size()
                        && !quorums.get(partition).isReached()) {
                    ListingQuorum quorum = quorums.get(partition);
                    quorum.add(member.getStoreId(), led.contains(partition));
                    uncovered -= quorum.isReached() ? 1 : 0;
                }
            }
            for (FoundKey key : answer.getKeysList()) {
                foundBytes += LocalKeys.KEY_OVERHEAD_BYTES + 2L * key.getKey().size();
                found.merge(Key.of(key.getKey().toByteArray()), key, this::merge);
            }
            limitReached |= answer.getKeysCount() >= replicaLimit;
            if (!answer.getLast() && answer.getKeysCount() > 0) {
                Key end = Key.of(
                        answer.getKeys(answer.getKeysCount() - 1).getKey().toByteArray());
                frontier = frontier == null || end.compareTo(frontier) < 0 ? end : frontier;
            }
        }

        private FoundKey merge(FoundKey one, FoundKey other) {
            FoundKey greater = compare(one.getGreatest(), other.getGreatest()) >= 0 ? one : other;
            // With siblings, a delete on one replica may be concurrent with a value on another.
            boolean both = !policies.get().equals(ConflictPolicy.LAST_WRITER_WINS)
                    || one.getGreatest().equals(other.getGreatest());
            return both && (one.getLive() || other.getLive())
                    ? greater.toBuilder().setLive(true).build()
                    : greater;
        }

        private static int compare(Dot one, Dot other) {
            int byStamp = Long.compare(one.getHlc(), other.getHlc());
            return byStamp != 0 ? byStamp : Long.compareUnsigned(one.getStore(), other.getStore());
        }

        /** Merges the responses up to the end of the shortest one. */
        private Result.Page page() {
            List<Key> keys = new ArrayList<>();
            Map<Key, Long> expiries = new HashMap<>();
            long bytes = 0;
            Key end = null;
            for (Map.Entry<Key, FoundKey> entry : found.entrySet()) {
                Key key = entry.getKey();
                if (frontier != null && key.compareTo(frontier) > 0) {
                    break;
                }
                if (entry.getValue().getLive()
                        && (question.type() == null
                                || question.type()
                                        == ValueTypes.decode(entry.getValue().getValueType()))) {
                    bytes += key.bytes().length;
                    if (keys.size() == question.limit() || (bytes > Limits.KEYS_PER_PAGE_BYTES && !keys.isEmpty())) {
                        return new Result.Page(keys, Optional.ofNullable(end), ring.epoch(), expiries);
                    }
                    keys.add(key);
                    if (entry.getValue().getExpiresAtMillis() != 0) {
                        expiries.put(key, entry.getValue().getExpiresAtMillis());
                    }
                }
                end = key;
            }
            return new Result.Page(keys, Optional.ofNullable(frontier), ring.epoch(), expiries);
        }
    }
}
