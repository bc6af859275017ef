package io.kvcluster.node.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.raft.Term;
import org.junit.jupiter.api.Test;

class RaftEntryTest {
    @Test
    void anEntryIsStoredOnlyWhenAllItsRecordsAre() {
        RaftEntry entry = RaftEntry.ofTransaction(
                Term.NONE, ImmutableMap.of(Key.of("a"), KeyRecord.EMPTY, Key.of("b"), KeyRecord.EMPTY), 0, false);

        entry.markStored(entry.records.getFirst());
        entry.markStored(entry.records.getFirst());
        assertThat(entry.isStored()).isFalse();

        entry.markStored(entry.records.getLast());
        assertThat(entry.isStored()).isTrue();
    }
}
