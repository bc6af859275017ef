package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Environment;
import io.kvcluster.node.seams.LockedException;
import io.kvcluster.node.storage.FailureRecord.Failures;
import io.kvcluster.node.storage.StoreFiles.IncarnationFile;
import io.kvcluster.node.storage.StoreFiles.SessionFile;
import io.kvcluster.node.storage.StoreFiles.StoreFile;
import io.kvcluster.node.storage.hints.LogBackedHints;
import io.kvcluster.node.storage.log.Durability;
import io.kvcluster.node.storage.log.EntryType;
import io.kvcluster.node.storage.log.LogFormats;
import io.kvcluster.node.storage.log.LogRecovery;
import io.kvcluster.node.storage.log.RecoveredLog;
import io.kvcluster.node.storage.log.RecoveredLog.Damage;
import io.kvcluster.node.storage.log.SmallFile;
import io.kvcluster.node.storage.log.StoreException;
import io.kvcluster.node.storage.log.StoreException.Kind;
import io.kvcluster.node.storage.raft.RaftLogs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a data directory in this order: lock, store.json, log recovery, incarnation. The indexes follow in the
 * background. Each step is durable before the next starts, so the sequence can be interrupted at any point and
 * repeated.
 */
final class StoreOpener {
    private static final Logger log = LoggerFactory.getLogger(StoreOpener.class);

    private final StoreConfig config;
    private final Environment environment;
    private final Disk disk;
    private final int loops;

    StoreOpener(StoreConfig config, Environment environment, int loops) {
        this.loops = loops;
        this.config = config;
        this.environment = environment;
        this.disk = environment.disk();
    }

    /** The recovered state from which a {@link Store} is built. */
    record Opened(
            AutoCloseable lock,
            StoreFile file,
            StoreIdentity identity,
            RecoveredLog log,
            Optional<Checkpoint> checkpoint,
            SuspectPartitions.Saved suspects,
            Watermarks.Saved watermarks,
            Watermarks.Saved copyEpochs,
            RecoveryReport report) {}

    /** Returns the log formats with the entry types of all log users. */
    static LogFormats formats(StoreFile file) {
        List<EntryType> types = new ArrayList<>(List.of(RecordType.values()));
        types.addAll(LogBackedHints.entryTypes());
        types.addAll(RaftLogs.entryTypes());
        return new LogFormats(Long.parseUnsignedLong(file.secret(), 16), types);
    }

    Opened open() throws StoreException {
        AutoCloseable lock = lock();
        try {
            return open(lock);
        } catch (IOException failed) {
            unlock(lock);
            throw new StoreException(Kind.IO, "failed to read or write the data directory: " + failed, failed);
        } catch (StoreException refused) {
            unlock(lock);
            throw refused;
        }
    }

    private AutoCloseable lock() throws StoreException {
        try {
            return disk.lock(StoreFiles.LOCK);
        } catch (LockedException held) {
            throw new StoreException(Kind.LOCKED, String.valueOf(held.getMessage()), held);
        } catch (IOException failed) {
            throw new StoreException(Kind.IO, "failed to lock the data directory: " + failed, failed);
        }
    }

    static void unlock(AutoCloseable lock) {
        try {
            lock.close();
        } catch (Exception ignored) {
            log.warn(
                    "Failed to release the lock of the data directory; it will be released when the process exits",
                    ignored);
        }
    }

    private Opened open(AutoCloseable lock) throws IOException, StoreException {
        long began = environment.clock().nanos();
        Retirement.finishInterrupted(disk);
        checkNotFailed();
        StoreFile file = storeFile();
        IncarnationFile before = incarnation(file);
        Optional<CleanMarker> marker = marker(before);
        RecoveredLog recovered = recoverLog(file, before, marker);
        IncarnationFile now = nextIncarnation(before, recovered, marker);
        SuspectPartitions.Saved suspects = suspects(recovered);
        Watermarks.Saved watermarks = Watermarks.read(disk, Watermarks.NAME);
        Watermarks.Saved copies = Watermarks.read(disk, Watermarks.COPIES);
        SmallFile.delete(disk, CleanMarker.NAME);
        SmallFile.write(
                disk,
                StoreFiles.SESSION,
                new SessionFile(environment.bootId(), config.durability() instanceof Durability.Periodic));
        Optional<Checkpoint> usable = Checkpoint.recover(disk, file, loops, recovered);
        RecoveryReport report = new RecoveryReport(
                recovered.clean(),
                recovered.lastLsn(),
                recovered.tail().copied(),
                recovered.tail().lost(),
                (int) recovered.damages().stream()
                        .mapToInt(Damage::segment)
                        .distinct()
                        .count(),
                suspects.partitions().size(),
                usable.isPresent(),
                (environment.clock().nanos() - began) / 1_000_000);
        StoreIdentity identity =
                new StoreIdentity(Long.parseUnsignedLong(file.storeId(), 16), now.incarnation(), file.clusterId());
        log.info("Store {} opened: {}", identity, report);
        return new Opened(lock, file, identity, recovered, usable, suspects, watermarks, copies, report);
    }

    private void checkNotFailed() throws IOException, StoreException {
        Failures failures = FailureRecord.read(disk);
        if (failures.failedForGood()) {
            throw new StoreException(
                    Kind.FAILED,
                    "the disk failed " + failures.atMillis().size() + " times within an hour (last: "
                            + failures.lastWhy() + "): this store must be replaced");
        }
    }

    private StoreFile storeFile() throws IOException, StoreException {
        Optional<StoreFile> found = StoreFiles.readStore(disk);
        if (found.isEmpty()) {
            return newStore();
        }
        StoreFile file = found.get();
        if (file.partitions() != config.partitions() && file.clusterId().isEmpty()) {
            // Without a ring, the store has received no records. A failed restore leaves such stores behind.
            SmallFile.delete(disk, SuspectPartitions.NAME);
            file = new StoreFile(file.formatVersion(), file.storeId(), "", file.secret(), config.partitions());
            SmallFile.write(disk, StoreFiles.STORE, file);
        }
        if (file.partitions() != config.partitions()) {
            throw new StoreException(
                    Kind.DAMAGED,
                    "partitions " + config.partitions() + " is invalid: this store was created with "
                            + file.partitions() + ", and the partition count cannot be changed");
        }
        return file;
    }

    private StoreFile newStore() throws IOException, StoreException {
        if (!disk.list(LogRecovery.DIRECTORY).isEmpty() || disk.exists(StoreFiles.INCARNATION)) {
            throw new StoreException(
                    Kind.DAMAGED,
                    StoreFiles.STORE
                            + " is missing, but the data directory contains other files of a store; restore the file or replace the store");
        }
        RandomGenerator random = environment.newRandom("store identity");
        long storeId = random.nextLong();
        while (storeId == 0) {
            storeId = random.nextLong();
        }
        StoreFile file = new StoreFile(
                SmallFile.FORMAT,
                StoreIdentity.text(storeId),
                "",
                StoreIdentity.text(random.nextLong()),
                config.partitions());
        SmallFile.write(disk, StoreFiles.STORE, file);
        return file;
    }

    private IncarnationFile incarnation(StoreFile file) throws IOException, StoreException {
        boolean hasLog = LogRecovery.hasLog(disk);
        Optional<IncarnationFile> found = SmallFile.read(disk, StoreFiles.INCARNATION, IncarnationFile.class);
        if (found.isEmpty()) {
            if (hasLog) {
                throw new StoreException(
                        Kind.DAMAGED,
                        StoreFiles.INCARNATION + " of store " + file.storeId()
                                + " is missing, so HLC timestamps could be issued twice; replace the store");
            }
            IncarnationFile first = new IncarnationFile(1, false);
            SmallFile.write(disk, StoreFiles.INCARNATION, first);
            return first;
        }
        if (found.get().logBegun() && !hasLog) {
            throw new StoreException(
                    Kind.DAMAGED, "the log of store " + file.storeId() + " is missing; replace the store");
        }
        return found.get();
    }

    /** Returns the clean marker, or empty if it is absent, unreadable or does not match this store. */
    private Optional<CleanMarker> marker(IncarnationFile now) throws IOException {
        try {
            return SmallFile.read(disk, CleanMarker.NAME, CleanMarker.class)
                    .filter(marker ->
                            marker.incarnation() == now.incarnation() && marker.partitions() == config.partitions());
        } catch (StoreException damaged) {
            log.warn("Treating the last shutdown as unclean: {}", damaged.getMessage());
            return Optional.empty();
        }
    }

    private RecoveredLog recoverLog(StoreFile file, IncarnationFile incarnation, Optional<CleanMarker> marker)
            throws IOException, StoreException {
        return new LogRecovery(
                        disk,
                        formats(file),
                        Long.parseUnsignedLong(file.storeId(), 16),
                        incarnation.incarnation(),
                        config.segmentBytes())
                .recover(marker.map(CleanMarker::logEnd));
    }

    /**
     * Increments the incarnation after an unclean shutdown, because timestamps lost with the log tail must not be
     * issued again. Also increments it if the store discarded a write that it had timestamped, because later contexts
     * of the same actor would cover that write.
     */
    private IncarnationFile nextIncarnation(
            IncarnationFile before, RecoveredLog recovered, Optional<CleanMarker> marker) throws IOException {
        boolean retainsAllWrites = recovered.clean()
                && marker.map(CleanMarker::forgot).filter(Boolean::booleanValue).isEmpty();
        if (retainsAllWrites && before.logBegun()) {
            return before;
        }
        IncarnationFile next =
                new IncarnationFile(retainsAllWrites ? before.incarnation() : before.incarnation() + 1, true);
        SmallFile.write(disk, StoreFiles.INCARNATION, next);
        return next;
    }

    /**
     * Determines the suspect partitions and saves them before any request is served. If startup is interrupted earlier,
     * the next start detects the damage again.
     */
    private SuspectPartitions.Saved suspects(RecoveredLog recovered) throws IOException, StoreException {
        SuspectPartitions.Saved before = SuspectPartitions.read(disk);
        SuspectPartitions.Saved suspects = before.with(recovered.damages(), config.partitions());
        Optional<SessionFile> last = SmallFile.read(disk, StoreFiles.SESSION, SessionFile.class);
        boolean sameBoot = last.isPresent()
                && !last.get().bootId().isEmpty()
                && last.get().bootId().equals(environment.bootId());
        if (!recovered.clean() && last.isPresent() && last.get().periodic() && !sameBoot) {
            log.warn(
                    "The machine restarted under Periodic durability, so acknowledged writes may be lost; marking all partitions as suspect");
            suspects = suspects.withAllUnsynced(config.partitions());
        }
        boolean unforced = disk.exists(StoreFiles.UNFORCED);
        if (unforced) {
            log.warn(
                    "An fsync of already acknowledged writes failed in the previous run; marking all partitions as suspect");
            suspects = suspects.withAllUnsynced(config.partitions());
        }
        if (!suspects.equals(before)) {
            SmallFile.write(disk, SuspectPartitions.NAME, suspects);
        }
        if (unforced) {
            SmallFile.delete(disk, StoreFiles.UNFORCED);
        }
        return suspects;
    }
}
