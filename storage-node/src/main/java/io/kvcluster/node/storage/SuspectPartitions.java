package io.kvcluster.node.storage;

import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Environment.Worker;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.storage.log.RecoveredLog.Damage;
import io.kvcluster.node.storage.log.SmallFile;
import io.kvcluster.node.storage.log.StoreException;
import java.io.IOException;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persistently tracks the partitions that may have lost records whose keys are unknown. Known damage is remembered, so
 * that rereading a segment does not make a repaired partition suspect again.
 *
 * <p><b>Must</b>: a partition is suspect as soon as that is requested. It is trusted again only when the change is
 * durable or the disk is full. Callbacks run only once the change is durable; otherwise a store that empties a
 * partition and is killed would restart with it empty and trusted.
 *
 * <p>Owned by the log loop. Any thread may read the published state.
 */
final class SuspectPartitions {
    static final String NAME = "suspects";
    private static final Logger log = LoggerFactory.getLogger(SuspectPartitions.class);

    private final int partitions;
    private final PersistentFile<Saved> file;

    /** The state that the disk holds, or that it would hold if it were not full. */
    private Saved persisted;

    private volatile Saved requested;
    private volatile BitSet published;
    private volatile BitSet damaged;

    /**
     * The contents of the file.
     *
     * @param damage number of missing records by segment, or -1 if unknown
     * @param skipped the part of that damage that an index rebuild has skipped. Null in files of earlier releases
     * @param unsynced the suspect partitions that lost only unsynced writes. Null in files of earlier releases, which
     *     drop the field when they write the file, so that all their suspect partitions count as damaged
     */
    record Saved(
            List<Integer> partitions, Map<Integer, Long> damage, Map<Integer, Long> skipped, List<Integer> unsynced) {
        static final Saved NONE = new Saved(List.of(), Map.of(), Map.of(), List.of());

        Saved(
                List<Integer> partitions,
                Map<Integer, Long> damage,
                @Nullable Map<Integer, Long> skipped,
                @Nullable List<Integer> unsynced) {
            this.partitions = List.copyOf(partitions);
            this.damage = Map.copyOf(damage);
            this.skipped = skipped == null ? Map.of() : Map.copyOf(skipped);
            this.unsynced = unsynced == null ? List.of() : List.copyOf(unsynced);
        }

        /**
         * Marks all partitions as suspect if there is new damage, because the partition of a missing record is unknown.
         * Returns this object otherwise.
         */
        Saved with(Collection<Damage> damages, int partitionCount) {
            Map<Integer, Long> known = new TreeMap<>(damage);
            boolean newDamage = false;
            for (Damage found : damages) {
                long records = found.records() == 0 ? -1 : found.records();
                Long before = known.get(found.segment());
                if (before == null || (before != -1 && (records == -1 || records > before))) {
                    log.error(
                            "Segment {} is damaged: {} ({} records, -1 if unknown); marking all partitions as suspect",
                            found.segment(),
                            found.description(),
                            records);
                    known.put(found.segment(), records);
                    newDamage = true;
                }
            }
            return newDamage ? new Saved(all(partitionCount).boxed().toList(), known, skipped, List.of()) : this;
        }

        /**
         * Like {@link #with(Collection, int)}, for the damage that an index rebuild skipped.
         *
         * <p><b>Must</b>: damage is new unless an earlier rebuild skipped it too. Until then the index listed the damaged
         * records, so a repair saw no difference and did not restore them.
         */
        Saved withSkipped(Collection<Damage> damages, int partitionCount) {
            Map<Integer, Long> nowSkipped = new TreeMap<>(skipped);
            for (Damage found : damages) {
                nowSkipped.merge(found.segment(), found.records(), Math::max);
            }
            Saved recorded = with(damages, partitionCount);
            if (nowSkipped.equals(skipped)) {
                return recorded;
            }
            log.warn("The rebuilt index lacks damaged records; marking all partitions as suspect");
            return new Saved(all(partitionCount).boxed().toList(), recorded.damage, nowSkipped, List.of());
        }

        /**
         * Marks all partitions as suspect after acknowledged but unsynced writes were lost. Damaged partitions stay
         * damaged.
         */
        Saved withAllUnsynced(int partitionCount) {
            BitSet damaged = damagedBits();
            return new Saved(
                    all(partitionCount).boxed().toList(),
                    damage,
                    skipped,
                    all(partitionCount)
                            .filter(partition -> !damaged.get(partition))
                            .boxed()
                            .toList());
        }

        private static IntStream all(int partitions) {
            return IntStream.range(0, partitions);
        }

        /** Marks the partition as damaged if {@code suspect} is true, and as trusted otherwise. */
        private Saved with(int partition, boolean suspect) {
            BitSet suspects = bits();
            suspects.set(partition, suspect);
            return new Saved(
                    suspects.stream().boxed().toList(),
                    damage,
                    skipped,
                    unsynced.stream().filter(each -> each != partition).toList());
        }

        private BitSet bits() {
            BitSet suspects = new BitSet();
            partitions.forEach(suspects::set);
            return suspects;
        }

        private BitSet damagedBits() {
            BitSet damaged = bits();
            unsynced.forEach(damaged::clear);
            return damaged;
        }
    }

    /** @param worker performs the blocking file writes */
    SuspectPartitions(Disk disk, int partitions, Saved saved, Loop loop, Worker worker) {
        this.partitions = partitions;
        this.requested = saved;
        this.persisted = saved;
        this.published = saved.bits();
        this.damaged = saved.damagedBits();
        this.file = new PersistentFile<>(NAME, disk, loop, worker, () -> requested, this::onSaved);
        file.onDiskFull(this::trustWithoutSaving);
    }

    static Saved read(Disk disk) throws IOException, StoreException {
        return SmallFile.read(disk, NAME, Saved.class).orElse(Saved.NONE);
    }

    boolean contains(int partition) {
        return published.get(partition);
    }

    /** Returns true if the partition is suspect for a reason other than the loss of unsynced writes. */
    boolean isDamaged(int partition) {
        return damaged.get(partition);
    }

    int size() {
        return published.cardinality();
    }

    /** Returns the number of durable records that were lost, as far as they can be counted. Thread-safe. */
    long lostRecords() {
        return requested.damage.values().stream()
                .mapToLong(records -> Math.max(records, 0))
                .sum();
    }

    /** Returns false while a change is not yet durable. The store must not write a clean marker then. */
    boolean isSaved() {
        return file.isSaved();
    }

    /** @param then runs once the damage is durably recorded, or immediately if it already is */
    void add(Collection<Damage> damages, Runnable then) {
        changeIfNeeded(requested.with(damages, partitions), then);
    }

    /** Like {@link #add(Collection, Runnable)}, for the damage that an index rebuild skipped. */
    void addSkipped(Collection<Damage> damages, Runnable then) {
        changeIfNeeded(requested.withSkipped(damages, partitions), then);
    }

    private void changeIfNeeded(Saved now, Runnable then) {
        if (now.equals(requested) && isSaved()) {
            then.run();
        } else {
            change(now, then);
        }
    }

    void add(int partition, Runnable then) {
        change(requested.with(partition, true), then);
    }

    void remove(int partition, Runnable then) {
        change(requested.with(partition, false), then);
    }

    private void change(Saved now, Runnable then) {
        requested = now;
        publish();
        file.save(then);
    }

    private void onSaved(Saved now) {
        persisted = now;
        publish();
    }

    /** A full disk must not keep a repaired partition from serving reads. The file still lists it, so a restart only repeats the repair. */
    private void trustWithoutSaving() {
        persisted = requested;
        publish();
    }

    private void publish() {
        damaged = union(requested.damagedBits(), persisted.damagedBits());
        published = union(requested.bits(), persisted.bits());
    }

    private static BitSet union(BitSet into, BitSet other) {
        into.or(other);
        return into;
    }
}
