package io.kvcluster.node.history;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.Store;
import io.kvcluster.proto.link.StoreMark;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this store's volume was replaced by an earlier copy (ADR 44). The store records where its log ended at each start, and leaves
 * marks in the archive and in the linked cluster. A mark beyond the end of the log at the next start proves a rollback. Thread-safe.
 */
public final class StoreHistory {
    private static final Logger LOG = LoggerFactory.getLogger(StoreHistory.class);
    private static final String FILE = "starts";
    private static final int MAX_STARTS = 256;

    record Start(long run, long lsn) {}

    record Saved(List<Start> starts) {}

    private final Store store;
    private final EvidenceFile<Saved> file;
    private final List<Start> starts;

    /** The highest recovery epoch whose writes the store has lost; -1 for none. */
    private final AtomicLong lostEpoch = new AtomicLong(-1);

    /** Blocks. */
    public StoreHistory(Store store, Disk disk, long nowMillis, Loop blockingLoop) {
        this.store = store;
        this.file = new EvidenceFile<>(disk, blockingLoop, FILE, Saved.class);
        List<Start> all = new ArrayList<>(file.read().map(Saved::starts).orElse(List.of()));
        // Damage can shorten the log too, but repair then restores the records.
        long lsn = store.recovery().damagedSegments() > 0
                ? Long.MAX_VALUE
                : store.recovery().lastLsn();
        all.add(new Start(Math.max(nowMillis, all.isEmpty() ? 0 : all.getLast().run() + 1), lsn));
        this.starts = List.copyOf(all.subList(Math.max(0, all.size() - MAX_STARTS), all.size()));
    }

    /** Records this start in the background. Call periodically while the cluster has an archive or a link. */
    public void recordStart() {
        if (!file.isSaved()) {
            file.save(() -> new Saved(starts));
        }
    }

    /** Empty until this start is recorded, and while a new mark would replace the evidence of a rollback. */
    public Optional<StoreMark> mark(Ring ring) {
        return !file.isSaved() || isRolledBack(ring)
                ? Optional.empty()
                : Optional.of(StoreMark.newBuilder()
                        .setStoreId(store.identity().storeIdText())
                        .setRecoveryEpoch(ring.recoveryEpoch())
                        .setRun(starts.getLast().run())
                        .setDurableLsn(store.durableLsn())
                        .build());
    }

    /** Compares a mark with the store's log. Ignores the marks of other stores and of earlier histories. */
    public void check(StoreMark mark, Ring ring) {
        boolean lost = mark.getStoreId().equals(store.identity().storeIdText())
                && mark.getRecoveryEpoch() >= ring.recoveryEpoch()
                && starts.stream()
                        .filter(start -> start.run() > mark.getRun())
                        .findFirst()
                        .map(next -> next.lsn() < mark.getDurableLsn())
                        .orElse(mark.getRun() > starts.getLast().run());
        if (lost && lostEpoch.getAndAccumulate(mark.getRecoveryEpoch(), Math::max) < mark.getRecoveryEpoch()) {
            LOG.error(
                    "event=volume-rolled-back message=\"the volume is older than the store's mark of recovery epoch {} and LSN {}; the archive and the link wait until the operator has recorded the loss\"",
                    mark.getRecoveryEpoch(),
                    mark.getDurableLsn());
        }
    }

    /** Whether the store has lost writes of the ring's history. */
    public boolean isRolledBack(Ring ring) {
        return lostEpoch.get() >= ring.recoveryEpoch();
    }
}
