package io.kvcluster.node.feed.journal;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.coordinator.ReadRecord;
import io.kvcluster.node.coordinator.RecordReader;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.NodeContext;
import io.kvcluster.node.peer.PeerMessageBuilders;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.replica.FeedReplica;
import io.kvcluster.node.seams.memory.ByteBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.proto.feed.ChangesRequest;
import io.kvcluster.proto.feed.ChangesResponse;
import io.kvcluster.proto.feed.FeedReadRequest;
import io.kvcluster.proto.feed.LogLocation;
import io.kvcluster.proto.feed.ScanRequest;
import io.kvcluster.proto.feed.ScanResponse;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Serves the requests of feeds to this node's replicas. A null result means that the request was refused. */
public final class JournalService {
    private static final int MAX_PAGE_BYTES = 1 << 20;

    /** The Raft groups as the journal uses them. Calls and callbacks run on the partition's loop. */
    public interface Groups {
        /** False while the log is being loaded, and after the replica has lost entries. */
        boolean hasWholeLog(int partition);

        /** The store ID of the leader; null if it is unknown. */
        @Nullable String leader(int partition);

        /** Reports whether this node leads the group, confirmed after the call, and has applied every committed entry. */
        void confirmLeadership(int partition, Consumer<Boolean> then);
    }

    /** Supplies the HLC timestamp up to which a replica holds every write. Called on the partition's loop. */
    public interface Coverage {
        /** @param local disregard the writes of a linked cluster */
        long of(int partition, boolean local);
    }

    /**
     * Dependencies.
     *
     * @param replicas indexed by partition
     * @param archived whether the journal keeps the timestamps and locations that an archive needs
     */
    public record Setup(
            NodeContext node,
            List<FeedReplica> replicas,
            Groups groups,
            Coverage coverage,
            RecordReader reader,
            boolean archived) {
        public Setup {
            replicas = List.copyOf(replicas);
        }
    }

    private final Setup setup;
    private final ByteBudget parkingMemory;
    private final List<LoopJournal> journals = new ArrayList<>();

    /**
     * @param journalBytes the limit for the journals of all loops
     * @param parkingBytes the limit for waiting polls; beyond it, polls return immediately
     */
    public JournalService(Setup setup, RandomGenerator random, long journalBytes, long parkingBytes) {
        this.setup = setup;
        this.parkingMemory = new ByteBudget(setup.node().memory().account(MemoryUse.FEEDS), parkingBytes);
        long journalId = random.nextLong() | 1; // 0 means none
        AtomicLong positions = new AtomicLong();
        int loops = setup.node().loops().size();
        for (int loop = 0; loop < loops; loop++) {
            journals.add(new LoopJournal(
                    setup,
                    journalId,
                    loop,
                    new ChangeJournal(
                            positions,
                            journalBytes / loops,
                            setup.node().memory().account(MemoryUse.JOURNAL))));
        }
    }

    static int pageBytes(int requested) {
        return (int) Math.min(Integer.toUnsignedLong(requested), MAX_PAGE_BYTES);
    }

    public void register(RequestTable table) {
        table.registerNodeService(
                BodyCase.CHANGES_REQUEST,
                request -> poll(
                        request.storeId(),
                        request.epoch(),
                        request.message().getChangesRequest(),
                        response -> respond(request, response, PeerMessage.Builder::setChangesResponse)));
        table.registerPartitionService(
                BodyCase.SCAN_REQUEST,
                request -> respond(
                        request,
                        scan(
                                request.partition(),
                                request.epoch(),
                                request.message().getScanRequest()),
                        PeerMessage.Builder::setScanResponse));
        table.registerPartitionService(
                BodyCase.FEED_READ_REQUEST,
                request -> read(
                        request.partition(),
                        request.message().getFeedReadRequest(),
                        setup.node().clock().nanos() + request.timeoutNanos(),
                        read -> respond(
                                request,
                                read == null ? null : read.encode(),
                                PeerMessage.Builder::setFeedReadResponse)));
    }

    private static <T> void respond(
            PeerRequest request,
            @Nullable T response,
            BiFunction<PeerMessage.Builder, T, PeerMessage.Builder> setBody) {
        if (response == null) {
            request.reject(Refusal.CANNOT_SAY);
        } else {
            request.respond(setBody.apply(PeerMessageBuilders.next(), response));
        }
    }

    /**
     * Starts a long poll. Thread-safe; {@code done} runs on any thread, and never for a cancellation.
     *
     * @param from the requesting store
     * @param epoch its ring epoch
     */
    public void poll(String from, long epoch, ChangesRequest request, Consumer<@Nullable ChangesResponse> done)
            throws MalformedMessageException {
        if (request.getCancel()) {
            ParkedPolls.FeedId feed = new ParkedPolls.FeedId(from, request.getFeedId());
            // A poll whose cancellation is dropped ends at its deadline.
            journals.forEach(
                    journal -> journal.loop().offer(() -> journal.parked().wake(feed)));
        } else if (isBusy()) {
            done.accept(null);
        } else {
            new ChangesPoll(setup, parkingMemory, from, epoch, request, done).start(journals);
        }
    }

    /** Feeds leave half of each mailbox to client operations. */
    private boolean isBusy() {
        return journals.stream().anyMatch(journal -> journal.loop().depth() > Limits.LOOP_MAILBOX / 2);
    }

    /**
     * Returns one page of a scan. Call on the partition's loop.
     *
     * @param epoch the scan is refused if the partition has changed since this ring epoch; 0 if the ring does not matter
     */
    public @Nullable ScanResponse scan(int partition, long epoch, ScanRequest request)
            throws MalformedMessageException {
        LoopJournal journal = journalOf(partition);
        journal.markUsed();
        if (!canServe(partition, request.getJournalId(), request.getPosition())
                || (epoch != 0 && !journal.canReport(partition, epoch))) {
            return null;
        }
        FeedReplica replica = journal.replica(partition);
        ScanResponse.Builder response = ScanResponse.newBuilder()
                .setJournalId(journal.id())
                .setPosition(journal.currentPosition(partition))
                .setCoverage(setup.coverage().of(partition, request.getLocalCoverage()))
                .setWatermark(replica.watermark())
                .setLeader(setup.node().storeId().equals(setup.groups().leader(partition)));
        return new ScanPage(replica, request, response).read();
    }

    /** Reads a key that this replica may have reported. Call on the partition's loop; {@code done} runs there. */
    public void read(int partition, FeedReadRequest request, long deadlineNanos, Consumer<@Nullable ReadRecord> done)
            throws MalformedMessageException {
        Key key = PeerValueDecoder.key(request.getKey());
        if (request.hasLocation()) {
            readReplaced(partition, key, request, done);
            return;
        }
        setup.reader()
                .read(
                        partition,
                        key,
                        deadlineNanos,
                        () -> canServe(partition, request.getJournalId(), request.getPosition()),
                        done);
    }

    private void readReplaced(int partition, Key key, FeedReadRequest request, Consumer<@Nullable ReadRecord> done) {
        Ring ring = setup.node().rings().get();
        if (ring == null || !canServe(partition, request.getJournalId(), request.getPosition())) {
            done.accept(null);
            return;
        }
        LogLocation at = request.getLocation();
        journalOf(partition)
                .replica(partition)
                .readAt(
                        key,
                        new FeedReplica.Place(at.getSegment(), at.getOffset(), at.getLength()),
                        record -> done.accept(record == null ? null : new ReadRecord(record, 0, ring.recoveryEpoch())));
    }

    /** @param journalId 0 if the request does not depend on an earlier response */
    private boolean canServe(int partition, long journalId, long position) {
        Ring ring = setup.node().rings().get();
        LoopJournal journal = journalOf(partition);
        return ring != null
                && journal.canReport(partition, ring.epoch())
                && (journalId == 0 || journal.isContinuousSince(partition, journalId, position));
    }

    private LoopJournal journalOf(int partition) {
        return journals.get(partition % journals.size());
    }

    /** Ends all waiting polls, and lets no further poll wait. Thread-safe. */
    public void close() {
        journals.forEach(journal -> journal.loop().post(journal::close));
    }

    /** The heap that journals and waiting polls take. Thread-safe. */
    public long memoryBytes() {
        return parkingMemory.used()
                + journals.stream().mapToLong(LoopJournal::allocatedBytes).sum();
    }
}
