package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.KeyLister.StoredRecord;
import io.kvcluster.node.command.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica returns its stored records without a quorum or a leader. */
class SurvivorRecordsTest {
    private static final int PARTITION = 0;

    private final MoveScript script = new MoveScript(3, 3, 2, 2, MoveFault.NONE);
    private final Key key = script.keyOf(PARTITION);

    @Test
    void pagesMergeAppliedRecordsWithCommittedEntries() {
        SimMachine leader = singleLeader();
        List<Key> keys = IntStream.range(0, 100)
                .mapToObj(i -> Key.of("key-" + i))
                .filter(each -> script.ring().partitionOf(each.bytes()) == PARTITION)
                .sorted()
                .toList();
        for (int parity = 0; parity < 2; parity++) {
            script.cluster.world.runForMillis(2_000);
            for (int i = parity; i < keys.size(); i += 2) {
                applied(script.put(leader, keys.get(i), "value", ConsistencyLevel.QUORUM));
            }
        }
        script.othersThan(leader).forEach(SimMachine::kill);

        List<StoredRecord> records = new ArrayList<>();
        KeyLister.Result.Page page;
        do {
            page = page(
                    leader,
                    records.isEmpty()
                            ? Optional.empty()
                            : Optional.of(records.getLast().key()));
            records.addAll(page.records());
        } while (!page.last());

        assertThat(records).extracting(StoredRecord::key).hasSizeGreaterThan(6).isEqualTo(keys);
        assertThat(records).extracting(SurvivorRecordsTest::value).containsOnly("value");
        assertThat(records).extracting(StoredRecord::unappliedVersion).containsOnly(0L);
    }

    @Test
    void aRestartedSurvivorReportsTheEntriesThatItCannotApply() {
        SimMachine leader = singleLeader();
        applied(script.put(leader, key, "applied", ConsistencyLevel.QUORUM));
        script.cluster.world.runForMillis(2_000);
        long later = applied(script.put(leader, key, "only in the log", ConsistencyLevel.QUORUM));
        script.othersThan(leader).forEach(SimMachine::kill);
        new ReplicaProbe(script, leader, PARTITION).restart();
        script.cluster.world.runForMillis(2_000);

        StoredRecord record = onlyRecord(leader);

        assertThat(value(record)).isEqualTo("applied");
        assertThat(record.unappliedVersion()).isEqualTo(later);
    }

    @Test
    void aSuspectSurvivorReturnsRecordsAndStillRefusesReads() {
        SimMachine survivor = soleSurvivor();
        script.markSuspect(survivor, PARTITION);

        assertThat(page(survivor, Optional.empty()).source().suspect()).isTrue();
        assertThat(value(onlyRecord(survivor))).isEqualTo("surviving value");
        assertThat(script.read(survivor, key, ConsistencyLevel.LOCAL)).isInstanceOf(Outcome.NotApplied.class);
        assertThat(new ReplicaProbe(script, survivor, PARTITION).listKeys())
                .isInstanceOf(KeyLister.Result.Refused.class);
    }

    @Test
    void aDeleteIsReturnedWithItsVersion() {
        SimMachine survivor = soleSurvivor();
        long version = applied(script.delete(survivor, key, ConsistencyLevel.LOCAL));

        assertThat(onlyRecord(survivor)).isEqualTo(new StoredRecord(key, version, null, false, false, 0));
    }

    @Test
    void aDamagedRecordIsReportedAsUnreadable() {
        SimMachine survivor = soleSurvivor();
        survivor.stop();
        script.await("it has restarted", () -> survivor.starts() == 2 && survivor.ring() != null);
        script.damage(survivor, "surviving value");

        assertThat(onlyRecord(survivor).unreadable()).isTrue();
    }

    private SimMachine soleSurvivor() {
        SimMachine survivor = script.cluster.machines.getFirst();
        applied(script.put(survivor, key, "surviving value", ConsistencyLevel.ALL));
        script.operator.setPaused(true);
        script.othersThan(survivor).forEach(SimMachine::kill);
        return survivor;
    }

    private SimMachine singleLeader() {
        script.operator.setSingleLeaderMode(2);
        script.awaitSettled();
        script.operator.setPaused(true);
        script.cluster.world.runForMillis(10_000);
        return script.leader(PARTITION);
    }

    private StoredRecord onlyRecord(SimMachine machine) {
        List<StoredRecord> records = page(machine, Optional.empty()).records();
        assertThat(records).hasSize(1);
        return records.getFirst();
    }

    private KeyLister.Result.Page page(SimMachine machine, Optional<Key> after) {
        return (KeyLister.Result.Page)
                new ReplicaProbe(script, machine, PARTITION).list(new KeyLister.Query(PARTITION, after, 3, true));
    }

    private static String value(StoredRecord record) {
        return new String(Objects.requireNonNull(record.value()).value(), StandardCharsets.UTF_8);
    }

    private static long applied(Outcome outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Applied.class);
        return ((Outcome.Applied) outcome).version();
    }
}
