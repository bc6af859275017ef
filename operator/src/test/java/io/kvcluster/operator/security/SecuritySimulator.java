package io.kvcluster.operator.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.common.collect.Streams;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Security;
import io.kvcluster.operator.nodeadmin.FakeNodeAdmin;
import io.kvcluster.operator.nodeadmin.Liveness;
import io.kvcluster.operator.nodeadmin.Route;
import io.kvcluster.operator.nodeadmin.SecurityReport;
import io.kvcluster.operator.observation.EffectiveSpec;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.PodLayout;
import io.kvcluster.operator.observation.PodView;
import io.kvcluster.operator.observation.ReportBuilder;
import io.kvcluster.operator.observation.ResourceReader;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.NodeStatefulSet;
import io.kvcluster.operator.resources.PodSecurity;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.operator.resources.SecuritySetup;
import io.kvcluster.operator.status.StatusCalculator;
import io.kvcluster.proto.security.PeerTlsStage;
import io.kvcluster.proto.security.SecuritySettings;
import io.kvcluster.proto.security.SecurityStatus;
import io.kvcluster.security.Certificates;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.KeyedCertificate;
import io.kvcluster.security.SecurityVolume;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the controller against simulated StatefulSets, kubelets and nodes. A node reports only if the operator's route and
 * the certificates of both sides allow the connection.
 */
final class SecuritySimulator implements ResourceReader {
    static final String IMAGE = "node:new";
    static final String OLD_IMAGE = "node:without-tls";

    /** A storage pod. */
    static final class Node {
        final Pod pod;
        final ReportBuilder report;
        Optional<SecurityVolume> volume = Optional.empty();
        boolean up = true;
        boolean kubeletStalled;
        int plaintextConnections;
        int outdatedConnections;

        Node(Pod pod) {
            this.pod = pod;
            this.report = new ReportBuilder(pod.getMetadata().getName(), "00000000000000aa");
        }

        boolean readsVolume() {
            return PodSecurity.isMountedIn(pod.getSpec())
                    && !pod.getSpec().getContainers().getFirst().getImage().equals(OLD_IMAGE);
        }

        PeerTlsStage stage() {
            return volume.map(present -> present.settings().getPeerTls()).orElse(PeerTlsStage.ACCEPT);
        }
    }

    final KvCluster cluster = FakeKubernetes.justApplied("{replicas: 3}").cluster();
    final FakeObjectStore store = new FakeObjectStore(cluster);
    final Map<String, Node> nodes = new TreeMap<>();
    final List<SecurityEvent> events = new ArrayList<>();
    final List<PersistentVolumeClaim> claims = new ArrayList<>();
    /** Most tests start from an open cluster. */
    SecurityDefaults defaults = new SecurityDefaults(
            Security.PeerTls.AUTO, Security.ClientAuth.DISABLED, SecurityDefaults.STANDARD.caRotationClientWait());

    ServiceAccountKeys.Result signingKeys = new ServiceAccountKeys.Result(
            Optional.of(new ServiceAccountKeys.Keys("https://issuer", "{}")), Optional.empty());
    Instant now = FakeKubernetes.NOW;
    Optional<StatefulSet> statefulSet = Optional.empty();
    boolean appliesStatefulSet = true;
    boolean specIsValid = true;
    boolean holdsLease = true;

    /** If present, it is the effective spec. */
    Optional<KvClusterSpec> lastValid = Optional.empty();

    private final Map<List<Object>, Boolean> verified = new HashMap<>();
    private final Map<Map<String, String>, SecurityVolume> parsed = new HashMap<>();
    private FakeNodeAdmin admin = new FakeNodeAdmin();
    private SecurityController controller = newController();
    private Optional<SecurityResult> result = Optional.empty();
    private int pods;

    SecuritySimulator(String fields) {
        store.touchCluster();
        spec(fields);
    }

    /** @param fields of the spec besides replicas, in YAML flow style */
    static SecuritySimulator settled(String fields) {
        return new SecuritySimulator(fields).settle();
    }

    /** Returns a settled cluster of an operator with the chart's defaults. */
    static SecuritySimulator standard(String fields) {
        SecuritySimulator world = new SecuritySimulator(fields);
        world.defaults = SecurityDefaults.STANDARD;
        return world.restartOperator().settle();
    }

    List<String> violations() {
        return controller.violations(cluster, cluster.getSpec(), this);
    }

    /** Returns a cluster that an operator without TLS support created. */
    static SecuritySimulator ofEarlierRelease(String fields) {
        SecuritySimulator world = new SecuritySimulator(fields);
        world.apply(SecuritySetup.NONE);
        world.startPods();
        return world;
    }

    SecuritySimulator spec(String fields) {
        cluster.setSpec(FakeKubernetes.spec("{replicas: 3, " + fields + "}"));
        cluster.getMetadata().setGeneration(cluster.getMetadata().getGeneration() + 1);
        return this;
    }

    SecuritySimulator request(String renewal) {
        cluster.getMetadata().setAnnotations(new HashMap<>(Map.of(Security.RENEW_ANNOTATION, renewal)));
        store.touchCluster();
        return this;
    }

    SecuritySimulator restartOperator() {
        admin = new FakeNodeAdmin();
        controller = newController();
        return this;
    }

    SecuritySimulator after(Duration time) {
        now = now.plus(time);
        return this;
    }

    /** Deletes objects, and waits until the operator's cache is stale. */
    SecuritySimulator delete(String... names) {
        Stream.of(names).forEach(store.items::remove);
        return after(ObjectCache.READ_INTERVAL);
    }

    SecuritySimulator restartPod(String name) {
        nodes.remove(name);
        startPods();
        return this;
    }

    SecuritySimulator reconcile() {
        nodes.values().forEach(this::report);
        SecurityResult latest;
        try {
            latest = controller.reconcile(
                    cluster, Optional.of(lastValid.orElse(cluster.getSpec())).filter(_ -> specIsValid), this);
        } catch (FakeObjectStore.Killed _) {
            return restartOperator();
        }
        result = Optional.of(latest);
        events.addAll(latest.events());
        if (specIsValid
                && !cluster.getSpec().paused()
                && appliesStatefulSet
                && !latest.setup().delaysFirstPods()) {
            apply(latest.setup());
        }
        startPods();
        admin.watch(
                ClusterKey.of(cluster),
                nodes.values().stream()
                        .flatMap(node -> new PodView(node.pod, Optional.empty()).target().stream())
                        .collect(Collectors.toSet()),
                Duration.ofSeconds(5));
        cluster.setStatus(
                StatusCalculator.invalid(cluster, new EffectiveSpec(Optional.empty(), List.of()), latest, now));
        return this;
    }

    /** Alternates reconciliations and deliveries for longer than any change takes. */
    SecuritySimulator settle() {
        for (int i = 0; i < 12; i++) {
            reconcile();
            nodes.values().forEach(this::deliver);
        }
        return this;
    }

    /** Like {@link #settle}, but checks the connections after every reconciliation and delivery. */
    SecuritySimulator settleConnected() {
        for (int i = 0; i < 12; i++) {
            reconcile().assertPeersConnect();
            for (Node node : nodes.values()) {
                deliver(node);
                assertPeersConnect();
            }
        }
        return this;
    }

    /** A node rejects a volume that is not usable. */
    void deliver(Node node) {
        if (node.readsVolume() && !node.kubeletStalled && store.items.containsKey("demo-node")) {
            SecurityVolume volume = volume();
            if (trusts(volume.trust(), volume.node())) {
                node.volume = Optional.of(volume);
            }
        }
    }

    void assertPeersConnect() {
        for (Node from : nodes.values()) {
            for (Node to : nodes.values()) {
                boolean connects = from.stage() == PeerTlsStage.ACCEPT
                        ? to.stage() != PeerTlsStage.STRICT
                        : handshake(
                                from.volume.orElseThrow().node(),
                                from.volume.orElseThrow().trust(),
                                to);
                assertThat(connects)
                        .as(
                                "%s connects to %s at %s",
                                from.pod.getMetadata().getName(),
                                to.pod.getMetadata().getName(),
                                now)
                        .isTrue();
            }
        }
    }

    boolean operatorConnects(Node node) {
        Route route = route(node);
        return route.plaintext() == Route.Plaintext.ALWAYS
                ? node.stage() != PeerTlsStage.STRICT
                : route.tls()
                        .filter(tls -> handshake(tls.certificate(), tls.trust(), node))
                        .isPresent();
    }

    boolean trusts(List<X509Certificate> trust, KeyedCertificate certificate) {
        return now.isBefore(certificate.notAfter())
                && verified.computeIfAbsent(
                        List.of(trust, certificate.certificate()),
                        _ -> Certificates.isTrusted(certificate.chain(), trust, now));
    }

    Route route(Node node) {
        return admin.routeOf(node.pod.getMetadata().getUid());
    }

    Node node(int ordinal) {
        return Objects.requireNonNull(nodes.get("demo-" + ordinal));
    }

    SecurityResult result() {
        return result.orElseThrow();
    }

    SecurityVolume volume() {
        return parsed.computeIfAbsent(
                store.data("demo-node"), files -> assertDoesNotThrow(() -> SecurityVolume.parse(files)));
    }

    SecuritySettings settings() {
        return volume().settings();
    }

    Credentials credentials(String name) {
        return assertDoesNotThrow(() -> Credentials.parse(store.data(name)));
    }

    List<String> reasons() {
        return events.stream().map(SecurityEvent::reason).toList();
    }

    @Override
    public <T extends HasMetadata> List<T> all(Class<T> kind) {
        return Streams.concat(statefulSet.stream(), nodes.values().stream().map(node -> node.pod), claims.stream())
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    private SecurityController newController() {
        return new SecurityController(new SecurityController.Dependencies(
                store, admin, () -> signingKeys, defaults, () -> now, () -> holdsLease));
    }

    private void apply(SecuritySetup setup) {
        KvClusterSpec spec = cluster.getSpec();
        statefulSet = Optional.of(NodeStatefulSet.desired(
                cluster,
                spec,
                "",
                spec.stopped() ? 0 : spec.replicas(),
                PodSettings.of(IMAGE).withSecurity(setup)));
    }

    /** A kubelet starts a pod only if its Secret exists. */
    private void startPods() {
        statefulSet.ifPresent(set -> {
            PodSpec spec = set.getSpec().getTemplate().getSpec();
            nodes.keySet()
                    .removeIf(name -> PodLayout.ordinal(name) >= set.getSpec().getReplicas());
            for (int ordinal = 0; ordinal < set.getSpec().getReplicas(); ordinal++) {
                String name = "demo-" + ordinal;
                if (!nodes.containsKey(name)
                        && (!PodSecurity.isMountedIn(spec) || store.items.containsKey("demo-node"))) {
                    Node node = new Node(new PodBuilder()
                            .withNewMetadata()
                            .withName(name)
                            .withUid("uid-" + ++pods)
                            .withLabels(Labels.of("demo"))
                            .endMetadata()
                            .withSpec(spec)
                            .withNewStatus()
                            .withPodIP("10.0.0." + ordinal)
                            .addNewCondition()
                            .withType("Ready")
                            .withStatus("True")
                            .endCondition()
                            .endStatus()
                            .build());
                    deliver(node);
                    nodes.put(name, node);
                }
            }
        });
    }

    private void report(Node node) {
        String uid = node.pod.getMetadata().getUid();
        Route.Plaintext plaintext = route(node).plaintext();
        if (!node.up || !(operatorConnects(node) || (plaintext == Route.Plaintext.STATUS && !node.readsVolume()))) {
            admin.liveness(uid, Liveness.DOWN);
            return;
        }
        node.report.security = node.volume
                .map(SecurityVolume::settings)
                .map(settings -> new SecurityReport(
                        SecurityStatus.newBuilder()
                                .setRevision(settings.getRevision())
                                .setPeerTls(settings.getPeerTls())
                                .setClientAuth(settings.getClientAuth())
                                .setPlaintextConnections(node.plaintextConnections)
                                .setOutdatedConnections(node.outdatedConnections)
                                .build(),
                        plaintext != Route.Plaintext.ALWAYS))
                .orElse(SecurityReport.NONE);
        admin.report(uid, node.report.report());
    }

    private boolean handshake(KeyedCertificate certificate, List<X509Certificate> trust, Node server) {
        return server.volume
                .filter(volume -> trusts(volume.trust(), certificate) && trusts(trust, volume.node()))
                .isPresent();
    }
}
