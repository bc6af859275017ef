package io.kvcluster.node.link;

import com.google.protobuf.UnknownFieldSet;
import io.kvcluster.node.history.EvidenceFile;
import io.kvcluster.node.history.StoreHistory;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.link.CheckpointExchange;
import io.kvcluster.proto.link.LinkCheckpoint;
import io.kvcluster.proto.link.LinkHistory;
import io.kvcluster.proto.link.StoreMark;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node remembers about its link across restarts: the marks of both clusters' stores, a promotion, and the times of the last
 * checkpoints. Those checkpoints count for the reported lag, copy progress and recovery points, but never resume a feed. Thread-safe.
 */
public final class LinkLedger {
    private static final Logger LOG = LoggerFactory.getLogger(LinkLedger.class);
    private static final String FILE = "link";
    private static final int MAX_MARKS = 1_024;
    private static final int STORE_ID_CHARS = 16;
    /** The run in the mark of an excluded store. If that store is a member again, the ring was rolled back with the volumes. */
    private static final long EXCLUDED = Long.MAX_VALUE;

    private static final BinaryOperator<StoreMark> LATER =
            BinaryOperator.maxBy(Comparator.comparingLong(StoreMark::getRecoveryEpoch)
                    .thenComparingLong(StoreMark::getRun)
                    .thenComparingLong(StoreMark::getDurableLsn));

    /** @param exchange a {@link CheckpointExchange} in base64, with the checkpoints of all partitions in order */
    record Saved(String exchange) {}

    private final EvidenceFile<Saved> file;
    private final StoreHistory history;
    private final Checkpoints checkpoints;
    private final CheckpointExchange loaded;

    /** By store. Each change replaces the map. */
    private final AtomicReference<Map<String, StoreMark>> marks = new AtomicReference<>(Map.of());

    private volatile @Nullable String promotedLinkId;
    private volatile boolean compared;

    /** Blocks. */
    public LinkLedger(Disk disk, Loop blockingLoop, StoreHistory history, Checkpoints checkpoints) {
        this.file = new EvidenceFile<>(disk, blockingLoop, FILE, Saved.class);
        this.history = history;
        this.checkpoints = checkpoints;
        this.loaded = parse(file.read().map(Saved::exchange).orElse(""));
        add(loaded.getMarksList());
        promotedLinkId = loaded.getPromoted() ? loaded.getLinkId() : null;
    }

    private static CheckpointExchange parse(String saved) {
        try {
            return CheckpointExchange.parseFrom(Base64.getDecoder().decode(saved));
        } catch (IOException unreadable) {
            LOG.warn("Ignoring the file {}: {}", FILE, unreadable.getMessage());
            return CheckpointExchange.getDefaultInstance();
        }
    }

    /** Writes the file in the background, unless that is in progress. */
    void save(Ring ring) {
        history.recordStart();
        file.save(() -> contents(ring));
    }

    private Saved contents(Ring ring) {
        CheckpointExchange.Builder state =
                CheckpointExchange.newBuilder().setLinkId(ring.link().id());
        addTo(state, ring);
        for (int partition = 0; partition < ring.partitions(); partition++) {
            state.addSent(lastSent(ring, partition).toBuilder().clearCursor())
                    .addReceived(lastReceived(ring, partition));
        }
        return new Saved(Base64.getEncoder().encodeToString(state.build().toByteArray()));
    }

    // --- marks

    /** <b>Must</b>: a store replaces its mark only after it has seen the other cluster's, which may prove a rollback. */
    List<StoreMark> marks(Ring ring) {
        add(ring.table().getRecovery().getExcludedStoresList().stream()
                .map(store -> StoreMark.newBuilder()
                        .setStoreId(store)
                        .setRecoveryEpoch(ring.recoveryEpoch())
                        .setRun(EXCLUDED)
                        .build())
                .toList());
        history.mark(ring).filter(_ -> compared).ifPresent(own -> add(List.of(own)));
        return List.copyOf(Objects.requireNonNull(marks.get()).values());
    }

    private void merge(List<StoreMark> offered, Ring ring) {
        offered.forEach(mark -> history.check(mark, ring));
        add(offered);
    }

    private void add(List<StoreMark> offered) {
        if (offered.isEmpty()) {
            return;
        }
        update(known -> {
            for (StoreMark mark : offered) {
                if (mark.getStoreId().length() == STORE_ID_CHARS
                        && (known.size() < MAX_MARKS || known.containsKey(mark.getStoreId()))) {
                    known.merge(
                            mark.getStoreId(),
                            mark.toBuilder()
                                    .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                                    .build(),
                            LATER);
                }
            }
        });
    }

    private void update(Consumer<Map<String, StoreMark>> change) {
        marks.updateAndGet(before -> {
            Map<String, StoreMark> next = new TreeMap<>(before);
            change.accept(next);
            return next;
        });
    }

    void mergeFromRemote(LinkHistory remote, Ring ring) {
        merge(remote.getMarksList(), ring);
        if (!remote.getStarting()) {
            compared = true;
        }
    }

    void mergeFromPeer(CheckpointExchange message, Ring ring) {
        if (message.getLinkId().equals(ring.link().id())) {
            merge(message.getMarksList(), ring);
            if (message.getPromoted()) {
                onPromoted(ring);
            }
        }
    }

    void addTo(CheckpointExchange.Builder message, Ring ring) {
        message.addAllMarks(marks(ring)).setPromoted(isPromoted(ring));
    }

    /** Forgets the stores that have left both clusters without a forced recovery. */
    void retain(Ring ring, Set<Long> remoteStores) {
        Set<String> remote =
                remoteStores.stream().map(HexFormat.of()::toHexDigits).collect(Collectors.toSet());
        update(known -> known.values()
                .removeIf(mark -> mark.getRun() != EXCLUDED
                        && ring.member(mark.getStoreId()).isEmpty()
                        && !remote.contains(mark.getStoreId())));
    }

    /** Whether this process has compared its store with the other cluster's marks. */
    boolean isCompared() {
        return compared;
    }

    boolean isRolledBack(Ring ring) {
        return history.isRolledBack(ring);
    }

    // --- promotion

    void onPromoted(Ring ring) {
        if (!isPromoted(ring)) {
            promotedLinkId = ring.link().id();
            save(ring);
        }
    }

    /** Whether the secondary of the ring's link is known to be promoted. */
    boolean isPromoted(Ring ring) {
        return ring.link().id().equals(promotedLinkId);
    }

    // --- checkpoints

    LinkCheckpoint lastSent(Ring ring, int partition) {
        return last(checkpoints.outgoing(), loaded.getSentList(), ring, partition);
    }

    LinkCheckpoint lastReceived(Ring ring, int partition) {
        return last(checkpoints.incoming(), loaded.getReceivedList(), ring, partition);
    }

    private LinkCheckpoint last(Checkpoints.Direction direction, List<LinkCheckpoint> saved, Ring ring, int partition) {
        LinkCheckpoint current = direction.get(ring.link().id(), partition);
        return !Checkpoints.exists(current)
                        && loaded.getLinkId().equals(ring.link().id())
                        && partition < saved.size()
                ? saved.get(partition)
                : current;
    }
}
