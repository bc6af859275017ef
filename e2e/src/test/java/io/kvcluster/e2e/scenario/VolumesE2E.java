package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import io.kvcluster.client.cli.KvMain;
import io.kvcluster.crd.Blocker;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.Spec;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.e2e.traffic.Traffic;
import io.kvcluster.e2e.traffic.TrafficPlan;
import io.kvcluster.e2e.traffic.TrafficReport;
import io.kvcluster.history.HistoryChecker;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the volumes of removed and re-added members, and volume expansion. */
@Scenario
@Tag(Scenario.LENGTHY)
final class VolumesE2E {
    private static final Duration LIMIT = Duration.ofMinutes(6);
    private static final String QUARANTINED = "kvcluster.io/quarantined";
    private static final int KEYS = 300;

    private final Target target;

    VolumesE2E(Target target) {
        this.target = target;
    }

    /**
     * Members are removed and later rejoin on the same volumes. Their old data must not count towards a quorum, or
     * reads would miss later writes. The pods start only after an administrator has removed the quarantine label.
     */
    @Test
    void membersRejoinOnQuarantinedVolumesWithoutServingStaleData() {
        Cluster cluster = new Cluster(target, "again");
        cluster.apply(Spec.of(target)
                .without("topology")
                .with("partitions", 16)
                .with("storage", Map.of("size", "256Mi", "reclaim", "Quarantine")));
        cluster.awaitSettled();
        fill(cluster, "first");
        HistoryChecker checker = HistoryChecker.linearizable();
        Optional<JsonNode> plan = target.operatorConsole().map(console -> planned(console, cluster, 5));
        try (Traffic traffic = Traffic.start(cluster, TrafficPlan.steady("again"))) {
            int copies = scale(cluster, 5);
            plan.ifPresent(foreseen -> {
                System.out.println(
                        "e2e kv plan foresaw " + foreseen.path("copies") + " copies, " + copies + " were made");
                assertThat(foreseen.path("copies").asInt()).isPositive();
                assertThat(foreseen.path("lowestCopies").asInt()).isEqualTo(3);
                assertThat(copies)
                        .isGreaterThanOrEqualTo(foreseen.path("copies").asInt());
            });
            fill(cluster, "second");
            scale(cluster, 3);
            await("the PVCs are quarantined")
                    .atMost(target.patience())
                    .pollInterval(Cluster.POLL)
                    .until(() -> cluster.claims().stream()
                            .filter(VolumesE2E::isQuarantined)
                            .map(claim -> claim.getMetadata().getName())
                            .sorted()
                            .toList()
                            .equals(List.of("data-again-3", "data-again-4")));
            cluster.awaitSettled();
            fill(cluster, "third");
            cluster.resource().scale(5);
            cluster.awaitStatus(
                    "held by the quarantine",
                    status -> status.blockedBy().stream().map(Blocker::check).anyMatch("QuarantinedVolume"::equals));
            assertThat(cluster.podNames()).hasSize(3);
            release("data-again-3");
            release("data-again-4");
            cluster.awaitSettled(LIMIT);
            assertThat(cluster.podNames()).hasSize(5);
            TrafficReport report = traffic.stop();
            assertThat(report.failures()).isEmpty();
            assertThat(checker.check(report.history()).passed()).isTrue();
        }
        assertKeysPresent(cluster, "first", "second", "third");
        cluster.patchSpec("{\"storage\": {\"reclaim\": \"Delete\"}}");
        cluster.awaitSettled();
        cluster.delete();
    }

    /**
     * Volumes are expanded if the storage class allows it; otherwise the status reports the reason, and the change can
     * be withdrawn. No pod restarts in either case.
     */
    @Test
    void volumesGrowWithoutAnyPodBeingTouched() {
        Cluster cluster = new Cluster(target, "grown");
        cluster.apply(Spec.of(target).with("partitions", 16));
        cluster.awaitSettled();
        Map<String, String> before = cluster.incarnations();
        String size = templates(cluster).getFirst();
        try (Traffic traffic = Traffic.start(cluster, TrafficPlan.steady("grown"))) {
            cluster.patchSpec("{\"storage\": {\"size\": \"512Mi\"}}");
            cluster.awaitStatus(
                    "grown, or told why not", status -> isGrown(cluster) || reportsResizeBlocker(status.blockedBy()));
            System.out.println("e2e growth of volumes: " + (isGrown(cluster) ? "done" : cluster.blockers()));
            if (isGrown(cluster)) {
                cluster.awaitSettled();
                assertThat(templates(cluster)).allMatch("512Mi"::equals);
            } else if (cluster.blockers().stream()
                    .anyMatch(blocker -> blocker.check().equals("GrowVolumeFailed"))) {
                cluster.patchSpec("{\"storage\": {\"size\": \"" + size + "\"}}");
                cluster.awaitSettled();
            }
            TrafficReport report = traffic.stop();
            assertThat(report.failures()).isEmpty();
        }
        assertThat(cluster.incarnations()).isEqualTo(before);
        assertThat(cluster.has("Available", "True")).isTrue();
        cluster.delete();
    }

    private static boolean reportsResizeBlocker(List<Blocker> blockers) {
        return blockers.stream()
                .anyMatch(blocker -> blocker.check().equals("GrowVolumeFailed")
                        || blocker.check().equals("VolumeNotResized"));
    }

    private boolean isGrown(Cluster cluster) {
        return cluster.claims().stream()
                        .allMatch(claim -> "512Mi"
                                .equals(String.valueOf(
                                        claim.getStatus().getCapacity().get("storage"))))
                && templates(cluster).stream().allMatch("512Mi"::equals)
                && !templates(cluster).isEmpty();
    }

    private static List<String> templates(Cluster cluster) {
        return cluster.statefulSets().stream()
                .map(set -> String.valueOf(set.getSpec()
                        .getVolumeClaimTemplates()
                        .getFirst()
                        .getSpec()
                        .getResources()
                        .getRequests()
                        .get("storage")))
                .toList();
    }

    private static boolean isQuarantined(PersistentVolumeClaim claim) {
        return claim.getMetadata().getLabels().containsKey(QUARANTINED);
    }

    /** Equivalent to {@code kubectl label pvc NAME kvcluster.io/quarantined-}. */
    private void release(String claim) {
        target.client()
                .persistentVolumeClaims()
                .inNamespace(target.namespace())
                .withName(claim)
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\":{\"labels\":{\"" + QUARANTINED + "\":null}}}");
    }

    /** Runs {@code kv plan --replicas N -o json}. */
    private JsonNode planned(URI console, Cluster cluster, int members) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = KvMain.run(
                new PrintWriter(out),
                new PrintWriter(err),
                "plan",
                "--operator=" + console.getAuthority(),
                "--cluster=" + target.namespace() + "/" + cluster.name(),
                "--replicas=" + members,
                "--output=json");
        assertThat(code).as("%s", err).isZero();
        try {
            return new ObjectMapper().readTree(out.toString());
        } catch (JsonProcessingException e) {
            throw new AssertionError("no JSON: " + out, e);
        }
    }

    /** Scales the cluster, and returns the number of replica transfers that the status reported. */
    private static int scale(Cluster cluster, int members) {
        long epoch = cluster.status().orElseThrow().ring().epoch();
        AtomicInteger copies = new AtomicInteger();
        cluster.resource().scale(members);
        cluster.awaitStatus(members + " members", LIMIT, status -> {
            if (status.operation() != null) {
                copies.accumulateAndGet(status.operation().copiesTotal(), Math::max);
            }
            return status.operation() == null
                    && status.members().size() == members
                    && status.ring().epoch() > epoch;
        });
        cluster.awaitSettled(LIMIT);
        return copies.get();
    }

    private static void fill(Cluster cluster, String round) {
        try (KvClient client = cluster.connect()) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(client.put(key(i), ByteString.copyFromUtf8(round), RequestOptions.DEFAULT.at(Level.QUORUM)))
                        .isInstanceOf(WriteOutcome.Applied.class);
                assertThat(client.put(
                                key(round, i), ByteString.copyFromUtf8(round), RequestOptions.DEFAULT.at(Level.QUORUM)))
                        .isInstanceOf(WriteOutcome.Applied.class);
            }
        }
    }

    /** Asserts that each round's own keys exist, and that the shared keys have the last round's value. */
    private static void assertKeysPresent(Cluster cluster, String... rounds) {
        RequestOptions all = RequestOptions.DEFAULT.at(Level.ALL).within(Duration.ofSeconds(10));
        try (KvClient client = cluster.connect()) {
            for (int i = 0; i < KEYS; i++) {
                assertValue(client.get(key(i), all), rounds[rounds.length - 1]);
                for (String round : rounds) {
                    assertValue(client.get(key(round, i), all), round);
                }
            }
        }
    }

    private static void assertValue(GetOutcome outcome, String value) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        GetOutcome.Found.class,
                        found -> assertThat(found.value().toStringUtf8()).isEqualTo(value));
    }

    private static ByteString key(int i) {
        return ByteString.copyFromUtf8("of-all-" + i);
    }

    private static ByteString key(String round, int i) {
        return ByteString.copyFromUtf8("of-" + round + "-" + i);
    }
}
