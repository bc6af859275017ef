package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kvcluster.client.FakeNode.Behaviour;
import io.kvcluster.proto.kv.Reason;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The client keeps requests away from a member that has just started, unless no other member can serve them. */
class RestartedMemberTest {
    private static final RequestOptions QUORUM = RequestOptions.DEFAULT.at(Level.QUORUM);
    private static final int MEMBER = 1;

    private final FakeCluster cluster = FakeCluster.inProcess(3);
    private final FakeNode member = cluster.node(MEMBER);
    private final ByteString key = IntStream.range(0, 100)
            .mapToObj(i -> "key-" + i)
            .filter(some -> cluster.primaryOf(some).index == MEMBER)
            .map(ByteString::copyFromUtf8)
            .findFirst()
            .orElseThrow();

    enum Return {
        SAME_ADDRESS,
        NEW_ADDRESS,
        SAME_ADDRESS_AFTER_HOST_NAME
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("tier2")
    void sendsNoWritesToAReturnedMemberBeforeItServesAProbe(Return how) {
        try (KvClient client = connect(0)) {
            String address = cluster.address(MEMBER);
            member.always(new Behaviour.Refuse(Status.Code.UNAVAILABLE, Reason.SHUTTING_DOWN));
            put(client);
            cluster.kill(MEMBER);
            if (how != Return.SAME_ADDRESS) {
                report(client, "host-name");
                cluster.relocate(MEMBER, how == Return.NEW_ADDRESS ? "new-address" : address);
            }
            member.always(new Behaviour.Hang(false));
            cluster.start(MEMBER);
            report(client, cluster.address(MEMBER));

            assertAvoidedUntilItServes(client);
        }
    }

    @Test
    @Tag("tier2")
    void probesAMemberThatRestartedWhileNoRequestWasInFlight() {
        try (KvClient client = connect(0)) {
            cluster.kill(MEMBER);
            awaitTick(client);
            member.always(new Behaviour.Hang(false));
            cluster.start(MEMBER);

            assertAvoidedUntilItServes(client);
        }
    }

    @Test
    @Tag("tier2")
    void forgetsThatARestartedMemberWasTheLeader() {
        try (KvClient client = connect(0)) {
            member.script(new Behaviour.Refuse(Status.Code.RESOURCE_EXHAUSTED, Reason.OVERLOADED));
            cluster.node(2).script(new Behaviour.RedirectToLeader(member.name()));
            put(client);
            assertThat(member.puts()).isEqualTo(2);
            cluster.kill(MEMBER);
            awaitTick(client);
            member.always(new Behaviour.Hang(false));
            cluster.start(MEMBER);

            assertAvoidedUntilItServes(client);
        }
    }

    @Test
    void avoidsAMemberThatIsReportedAsWarmingUpUntilItIsWarm() {
        member.setWarmingUp(true);
        try (KvClient client = connect(MEMBER)) {
            put(client);
            assertThat(member.puts()).isZero();

            member.setWarmingUp(false);
            awaitPutAtMember(client);
        }
    }

    /** Its peers may not have reported the warm-up yet, and the client's next refresh is 30 s away. */
    @Test
    @Tag("tier2")
    void avoidsAMemberThatServesItsProbeButIsNotServing() {
        try (KvClient client = connect(0)) {
            member.setServing(false);
            member.script(new Behaviour.Refuse(Status.Code.UNAVAILABLE, Reason.STARTING));
            put(client);
            await().until(() -> {
                put(client);
                assertThat(member.puts()).isEqualTo(1);
                return member.healthChecks() >= 3;
            });

            member.setServing(true);
            awaitPutAtMember(client);
        }
    }

    @Test
    void routesByKeyIfAllMembersWarmUp() {
        cluster.nodes().forEach(node -> node.setWarmingUp(true));
        try (KvClient client = connect(0)) {
            IntStream.range(0, 6).forEach(_ -> put(client));
            assertThat(member.puts()).isEqualTo(6);
        }
    }

    @Test
    void usesAMemberThatWarmsUpIfTheOthersRefuse() {
        member.setWarmingUp(true);
        cluster.node(0).always(new Behaviour.Refuse(Status.Code.UNAVAILABLE, Reason.SHUTTING_DOWN));
        cluster.node(2).always(new Behaviour.Refuse(Status.Code.RESOURCE_EXHAUSTED, Reason.OVERLOADED));
        try (KvClient client = connect(0)) {
            put(client);
            assertThat(cluster.nodes()).extracting(FakeNode::puts).containsExactly(1, 1, 1);
        }
    }

    private void assertAvoidedUntilItServes(KvClient client) {
        int puts = member.puts();
        int requests = member.requests();
        await().until(() -> {
            put(client);
            return member.requests() > requests;
        });
        put(client);
        assertThat(member.puts()).isEqualTo(puts);

        member.always(FakeNode.SERVE);
        awaitPutAtMember(client);
    }

    private KvClient connect(int seed) {
        KvClient client = cluster.client(cluster.seed(seed));
        assertThat(client.awaitConnected(Duration.ofSeconds(10))).isTrue();
        return client;
    }

    /** Lets the members report the address, and waits until the client has it. */
    private void report(KvClient client, String address) {
        cluster.relocate(MEMBER, address);
        await().until(() -> {
            client.onRingEpoch(cluster.ring().epoch() + 1);
            return client.addresses().containsValue(cluster.seed(MEMBER));
        });
    }

    /** Waits for the client's periodic work, which probes a node that has refused a request. */
    private void awaitTick(KvClient client) {
        FakeNode other = cluster.node(2);
        int checks = other.healthChecks();
        other.script(new Behaviour.Refuse(Status.Code.UNAVAILABLE, Reason.STARTING));
        put(client);
        await().until(() -> other.healthChecks() > checks);
    }

    private void awaitPutAtMember(KvClient client) {
        int before = member.puts();
        await().until(() -> {
            put(client);
            return member.puts() > before;
        });
    }

    private void put(KvClient client) {
        assertThat(client.put(key, key, QUORUM)).isInstanceOf(WriteOutcome.Applied.class);
    }
}
