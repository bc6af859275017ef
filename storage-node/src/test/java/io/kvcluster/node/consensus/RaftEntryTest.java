package io.kvcluster.node.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.raft.Term;
import io.kvcluster.ring.LogName;
import java.util.List;
import org.junit.jupiter.api.Test;

class RaftEntryTest {
    @Test
    void anEntryIsStoredOnlyWhenAllItsRecordsAre() {
        EntryPart entry = RaftEntry.ofTransaction(
                        Term.NONE,
                        ImmutableMap.of(Key.of("a"), KeyRecord.EMPTY, Key.of("b"), KeyRecord.EMPTY),
                        0,
                        false)
                .split(new LogLayout(new LogName(0, false, 0), List.of(0), 8, 1))[0];

        entry.markStored(entry.records.getFirst());
        entry.markStored(entry.records.getFirst());
        assertThat(entry.isStored()).isFalse();

        entry.markStored(entry.records.getLast());
        assertThat(entry.isStored()).isTrue();
    }
}
