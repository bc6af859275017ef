package io.kvcluster.operator.nodeadmin;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.admin.NodeStatus;
import io.kvcluster.proto.link.LinkStatus;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkReportTest {
    private static final LinkStatus CONNECTED = LinkStatus.newBuilder()
            .setConnection(LinkStatus.Connection.CONNECTED)
            .build();

    @ParameterizedTest
    @CsvSource({"4999, 0", "5000, 5", "29999, 10", "60000, 60", "3599999, 1800", "10799999, 7200"})
    void roundsTheLagDown(long millis, long seconds) {
        assertThat(LinkReport.roundedSeconds(millis)).isEqualTo(seconds);
    }

    @Test
    void measurementsTriggerNoReconciliation() {
        assertThat(trigger(CONNECTED.toBuilder()
                        .setSendLagMillis(900)
                        .setReceiveLagMillis(4_000)
                        .setCollectionDelayMillis(7)
                        .setSentBytes(8)
                        .setReceivedBytes(9)))
                .isEqualTo(trigger(CONNECTED.toBuilder()));
    }

    @Test
    void everyChangeOfStateTriggersAReconciliation() {
        assertThat(List.of(
                        CONNECTED.toBuilder(),
                        CONNECTED.toBuilder().setConnection(LinkStatus.Connection.DISCONNECTED),
                        CONNECTED.toBuilder().setRingEpoch(2),
                        CONNECTED.toBuilder().setOfferedClusterId("a"),
                        CONNECTED.toBuilder().setOwnershipChecked(true),
                        CONNECTED.toBuilder().setRaftKeys(1),
                        CONNECTED.toBuilder().setRemoteLoading(true),
                        CONNECTED.toBuilder().addCopiedPartitions(1),
                        CONNECTED.toBuilder().addDrainedPartitions(1),
                        CONNECTED.toBuilder().setReceiveLagMillis(10_000)))
                .map(LinkReportTest::trigger)
                .doesNotHaveDuplicates();
    }

    private static NodeReport trigger(LinkStatus.Builder link) {
        return AdminMessages.report(NodeStatus.newBuilder().setLink(link).build(), false)
                .withoutLoad();
    }
}
