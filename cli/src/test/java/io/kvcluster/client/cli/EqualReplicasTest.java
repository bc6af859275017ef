package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.client.FakeCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EqualReplicasTest {
    private final FakeCluster cluster = FakeCluster.onLoopback(3);
    private final String server = "--server=" + cluster.seed(0);

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void reportsEqualReplicasWhenMerkleRootsMatch() {
        Kv verify = Kv.run("verify", server, "--equal");
        assertThat(verify.code()).as(verify.err()).isEqualTo(0);
        assertThat(verify.out()).contains("16 partitions on 3 members: all replicas are equal");
    }

    @Test
    void partitionsThatStayDifferentAreNamed() {
        cluster.node(1).repair.diverge();
        Kv verify = Kv.run("verify", server, "--equal", "--limit=200ms");
        assertThat(verify.code()).isEqualTo(1);
        assertThat(verify.out()).contains("16 differ after").contains("[0, 1, 2,");
        JsonNode json = Kv.run("verify", server, "--equal", "--limit=200ms", "-o", "json")
                .json();
        assertThat(json.path("equal").asBoolean()).isFalse();
        assertThat(json.path("differing")).hasSize(16);
    }

    @Test
    void failsWhenAMemberDoesNotRespond() {
        cluster.node(2).setReportedUp(false);
        Kv verify = Kv.run("verify", server, "--equal", "--limit=200ms");
        assertThat(verify.code()).isEqualTo(3);
        assertThat(verify.out()).contains("no response from fake-2");
    }

    @Test
    void requiresExactlyOneKindOfCheck() {
        assertThat(Kv.run("verify", server).err())
                .contains("specify exactly one of --acked FILE, --equal and --against");
        assertThat(Kv.run("verify", server, "--equal", "--acked=x").code()).isEqualTo(2);
    }
}
