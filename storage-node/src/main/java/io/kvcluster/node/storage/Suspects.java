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
 * The partitions that lost records which nobody can name, kept across restarts. Damage that was found before and whose suspicion
 * was ended since does not come back when the same segment is read again.
 *
 * <p><b>Must</b>: a partition is suspect from the moment at which that is wanted, and trusted only when the disk says so or is full; a caller that
 * changes it goes on when the disk has the change. Else a store that empties a partition and is killed would come back empty and trusted.
 * The log's loop owns it; any thread reads what it published.
 */
final class Suspects {
    static final String NAME = "suspects";
    private static final Logger log = LoggerFactory.getLogger(Suspects.class);

    private final int partitions;
    private final KeptFile<Saved> file;

    /** The state that the disk holds, or that it would hold if it were not full. */
    private Saved settled;

    private volatile Saved wanted;
    private volatile BitSet published;
    private volatile BitSet damaged;

    /**
     * The content of the file.
     *
     * @param damage segment number to records that are missing, -1 for all
     * @param unsynced the suspect partitions that lost only writes that had not been synced. Null in files of earlier releases, which drop
     *     the field when they write the file, so that all their suspects count as damaged
     */
    record Saved(List<Integer> partitions, Map<Integer, Long> damage, List<Integer> unsynced) {
        static final Saved NONE = new Saved(List.of(), Map.of(), List.of());

        Saved(List<Integer> partitions, Map<Integer, Long> damage, @Nullable List<Integer> unsynced) {
            this.partitions = List.copyOf(partitions);
            this.damage = Map.copyOf(damage);
            this.unsynced = unsynced == null ? List.of() : List.copyOf(unsynced);
        }

        /** New damage makes all partitions suspect: a record that is not there does not tell whose it was. The same when there is none. */
        Saved with(Collection<Damage> damages, int ofAll) {
            Map<Integer, Long> known = new TreeMap<>(damage);
            boolean news = false;
            for (Damage found : damages) {
                long records = found.records() == 0 ? -1 : found.records();
                Long before = known.get(found.segment());
                if (before == null || (before != -1 && (records == -1 || records > before))) {
                    log.error(
                            "Segment {}: {} ({} records); all partitions are suspect",
                            found.segment(),
                            found.what(),
                            records);
                    known.put(found.segment(), records);
                    news = true;
                }
            }
            return news ? new Saved(all(ofAll).boxed().toList(), known, List.of()) : this;
        }

        /** After writes were lost that had been acknowledged before their fsync. Partitions that are damaged stay so. */
        Saved withAllUnsynced(int ofAll) {
            BitSet damaged = damagedBits();
            return new Saved(
                    all(ofAll).boxed().toList(),
                    damage,
                    all(ofAll)
                            .filter(partition -> !damaged.get(partition))
                            .boxed()
                            .toList());
        }

        private static IntStream all(int partitions) {
            return IntStream.range(0, partitions);
        }

        /** The partition becomes damaged, or trusted. */
        private Saved with(int partition, boolean suspect) {
            BitSet suspects = bits();
            suspects.set(partition, suspect);
            return new Saved(
                    suspects.stream().boxed().toList(),
                    damage,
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

    /** @param worker may block */
    Suspects(Disk disk, int partitions, Saved saved, Loop loop, Worker worker) {
        this.partitions = partitions;
        this.wanted = saved;
        this.settled = saved;
        this.published = saved.bits();
        this.damaged = saved.damagedBits();
        this.file = new KeptFile<>(NAME, disk, loop, worker, () -> wanted, this::written);
        file.whenFull(this::trustWithoutSaving);
    }

    static Saved read(Disk disk) throws IOException, StoreException {
        return SmallFile.read(disk, NAME, Saved.class).orElse(Saved.NONE);
    }

    boolean contains(int partition) {
        return published.get(partition);
    }

    /** Suspect for another reason than the loss of unsynced writes. */
    boolean isDamaged(int partition) {
        return damaged.get(partition);
    }

    int size() {
        return published.cardinality();
    }

    /** Records that were durable and are lost, as far as they can be counted. Any thread. */
    long lostRecords() {
        return wanted.damage.values().stream()
                .mapToLong(records -> Math.max(records, 0))
                .sum();
    }

    /** False while the disk has not remembered all: then the store must not end as clean. */
    boolean saved() {
        return file.saved();
    }

    /** @param then runs when the disk knows; at once when it is no news */
    void add(Collection<Damage> damages, Runnable then) {
        Saved now = wanted.with(damages, partitions);
        if (now.equals(wanted) && saved()) {
            then.run();
        } else {
            change(now, then);
        }
    }

    void add(int partition, Runnable then) {
        change(wanted.with(partition, true), then);
    }

    void remove(int partition, Runnable then) {
        change(wanted.with(partition, false), then);
    }

    private void change(Saved now, Runnable then) {
        wanted = now;
        publish();
        file.save(then);
    }

    private void written(Saved now) {
        settled = now;
        publish();
    }

    /** A full disk must not keep a repaired partition from serving reads. The file still lists it, so a restart only repeats the repair. */
    private void trustWithoutSaving() {
        settled = wanted;
        publish();
    }

    private void publish() {
        damaged = union(wanted.damagedBits(), settled.damagedBits());
        published = union(wanted.bits(), settled.bits());
    }

    private static BitSet union(BitSet into, BitSet other) {
        into.or(other);
        return into;
    }
}
