package io.kvcluster.ring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import io.kvcluster.proto.ring.Defaults;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.Partition;
import io.kvcluster.proto.ring.RingTable;
import io.kvcluster.testing.Inputs;
import io.kvcluster.testing.Property;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RingJsonTest {
    private static final String ASCII = Inputs.characters('\0', '\177');
    private static final String EIGHT = """
            {"replicas": [0,1,2], "read": 2, "write": 2, "changedEpoch": 1},
            {"replicas": [1,2,0], "read": 2, "write": 2, "changedEpoch": 1},
            {"replicas": [2,0,1], "read": 2, "write": 2, "changedEpoch": 1},
            {"replicas": [0,1,2], "read": 2, "write": 2, "changedEpoch": 1},
            {"replicas": [1,2,0], "read": 2, "write": 2, "changedEpoch": 1},
            {"replicas": [2,0,1], "read": 2, "write": 2, "changedEpoch": 1},
            {"replicas": [0,1,2], "read": 2, "write": 2, "changedEpoch": 1},
            {"replicas": [1,2,0], "read": 2, "write": 2, "changedEpoch": 1}
            """;

    /**
     * Golden test. A different text for the same table changes the hash, so nodes of other releases would reject the
     * ring.
     */
    @Test
    void theCanonicalFormStaysAsItIs() {
        assertThat(RingJson.write(Rings.ring().table())).isEqualTo("""
                {
                "cluster": "demo",
                "clusterId": "6f1de0d6-55a4-4a0f-8a4e-1d6a3d1f7c01",
                "epoch": 1,
                "hash": "HASH",
                "previousHash": "",
                "mode": "LEADERLESS",
                "defaults": {"consistency": "quorum", "conflictResolution": "LastWriterWins", "durability": "Fsync", "fsyncIntervalMillis": 0},
                "members": [
                {"index": 0, "name": "demo-0", "storeId": "0000000000000001", "incarnation": 1, "address": "demo-0.demo-nodes.default.svc", "zone": "zone-0", "datacenter": "", "state": "NORMAL"},
                {"index": 1, "name": "demo-1", "storeId": "0000000000000002", "incarnation": 1, "address": "demo-1.demo-nodes.default.svc", "zone": "zone-1", "datacenter": "", "state": "NORMAL"},
                {"index": 2, "name": "demo-2", "storeId": "0000000000000003", "incarnation": 1, "address": "demo-2.demo-nodes.default.svc", "zone": "zone-2", "datacenter": "", "state": "NORMAL"}
                ],
                "partitions": [
                """.replace("HASH", GOLDEN_HASH) + EIGHT + "]\n}\n");
    }

    private static final String GOLDEN_HASH = "42a9254b42149b7e775d23b6ae6333553ae1d5a0812cd47fafe2c53b35e2eddc";

    @Test
    void aRingReadsBack() {
        assertThat(RingJson.read(RingJson.write(Rings.ring().table()))).isEqualTo(new RingCheck.Valid(Rings.ring()));
    }

    @Property(tries = 300)
    void anyTableReadsBackAndItsHashIgnoresItsHash(Inputs inputs) throws Exception {
        RingTable table = table(inputs);
        RingTable.Builder back = RingTable.newBuilder();
        JsonFormat.parser().merge(RingJson.write(table), back);

        assertThat(back.build()).isEqualTo(table);
        assertThat(RingJson.hash(table))
                .matches("[0-9a-f]{64}")
                .isEqualTo(RingJson.hash(table.toBuilder().setHash("x").build()));
    }

    @Property(tries = 500)
    void anotherTableHasAnotherHash(Inputs inputs) {
        RingTable one = table(inputs);
        // Independent tables are almost never equal or nearly equal.
        RingTable other = inputs.oneOf(table(inputs), table(inputs), withOneFieldCleared(one, inputs));
        assertThat(RingJson.hash(one).equals(RingJson.hash(other)))
                .isEqualTo(one.toBuilder()
                        .clearHash()
                        .build()
                        .equals(other.toBuilder().clearHash().build()));
    }

    @Property(tries = 2000)
    void noTextMakesTheReaderThrow(Inputs inputs) {
        String garbage = inputs.string(inputs.oneOf(Inputs.ALL_CHARACTERS, ASCII), 0, 255);
        assertThat(RingJson.read(garbage)).isInstanceOf(RingCheck.Invalid.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[]", "null", "7", "{\"cluster\": 7}", "{\"epoch\": -1}", "{\"nonsense\": 1}"})
    void rejectsJsonThatIsNotARing(String json) {
        assertThat(RingJson.read(json)).isInstanceOf(RingCheck.Invalid.class);
    }

    @Test
    void fieldsOfLaterVersionsAreRefusedByName() {
        String json = RingJson.write(Rings.ring().table()).replaceFirst("\"epoch\"", "\"phase\": 1,\n\"epoch\"");

        assertThat(message(json)).contains("cannot parse the ring JSON").contains("phase");
    }

    @Test
    void anEditByHandIsRefusedWithItsLine() {
        String json = RingJson.write(Rings.ring().table());

        assertThat(message(json.replace("\"epoch\": 1,", "\"epoch\":  1,")))
                .isEqualTo("the ring JSON differs from the canonical form at line 4; only the operator may write it");
        assertThat(message(json + "{}")).contains("differs from the canonical form");
        assertThat(message(json.replace("\"zone-1\"", "\"zone-0\""))).startsWith("hash is ");
    }

    @Test
    void aHugeTextIsRefusedBeforeItIsRead() {
        assertThat(message(" ".repeat(RingJson.MAX_BYTES + 1))).isEqualTo("the ring JSON is larger than 262144 bytes");
        assertThat(message("ü".repeat(RingJson.MAX_BYTES / 2 + 1)))
                .isEqualTo("the ring JSON is larger than 262144 bytes");
    }

    @Test
    void theLargestUsualRingFits() {
        RingTable.Builder table = Rings.table().clearMembers().clearPartitions();
        for (int i = 0; i < 60; i++) {
            table.addMembers(Rings.table()
                    .getMembersBuilder(0)
                    .setIndex(i)
                    .setName("a-name-of-thirty-characters-xx-" + i)
                    .setAddress("a-name-of-thirty-characters-xx-" + i
                            + ".a-name-of-thirty-characters-xx-nodes.namespace.svc")
                    .setStoreId(String.format("%016x", i + 1)));
        }
        for (int p = 0; p < 1024; p++) {
            table.addPartitions(Rings.table()
                    .getPartitionsBuilder(0)
                    .addAllReplicas(List.of(56, 57, 58, 59))
                    .setChangedEpoch(1));
        }
        RingTable sealed = Rings.withHash(table);

        assertThat(Ring.of(sealed)).isInstanceOf(RingCheck.Valid.class);
        assertThat(RingJson.write(sealed).getBytes(UTF_8)).hasSizeLessThan(RingJson.MAX_BYTES / 2);
    }

    private static String message(String json) {
        return ((RingCheck.Invalid) RingJson.read(json)).message();
    }

    private static RingTable table(Inputs inputs) {
        String cluster = text(inputs);
        String hash = text(inputs);
        long epoch = inputs.anyLong();
        RingTable.Builder table = RingTable.newBuilder()
                .setCluster(cluster)
                .setClusterId(hash)
                .setPreviousHash(cluster)
                .setEpoch(epoch)
                .setHash(hash)
                .setModeValue((int) epoch & 3)
                .addAllMembers(inputs.list(0, 3, () -> member(inputs)))
                .addAllPartitions(inputs.list(0, 3, () -> partition(inputs)));
        if (inputs.random().nextBoolean()) {
            table.setDefaults(Defaults.newBuilder().setConsistency(hash).setFsyncIntervalMillis((int) epoch));
        }
        return table.build();
    }

    private static Member member(Inputs inputs) {
        String name = text(inputs);
        String store = text(inputs);
        return Member.newBuilder()
                .setName(name)
                .setStoreId(store)
                .setZone(text(inputs))
                .setDatacenter(name)
                .setAddress(store)
                .setIndex(inputs.anyInt())
                .setIncarnation(inputs.anyInt())
                .setStateValue(inputs.intBetween(0, 9))
                .build();
    }

    private static Partition partition(Inputs inputs) {
        int quorum = inputs.anyInt();
        return Partition.newBuilder()
                .addAllReplicas(inputs.list(0, 7, inputs::anyInt))
                .setRead(quorum)
                .setWrite(quorum)
                .setChangedEpoch(inputs.anyLong())
                .build();
    }

    private static String text(Inputs inputs) {
        return inputs.random().nextInt(10) == 0 ? "\"\\\n\u0000\u2028ü€😀</" : inputs.string(ASCII, 0, 12);
    }

    private static RingTable withOneFieldCleared(RingTable table, Inputs inputs) {
        var fields = RingTable.getDescriptor().getFields();
        return table.toBuilder()
                .clearField(fields.get(inputs.random().nextInt(fields.size())))
                .build();
    }
}
