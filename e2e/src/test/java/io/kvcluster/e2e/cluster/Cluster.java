package io.kvcluster.e2e.cluster;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.client.Address;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.crd.Blocker;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.MemberStatus;
import io.kvcluster.crd.Security;
import io.kvcluster.crd.SecurityState;
import io.kvcluster.e2e.testbed.FailedScenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingJson;
import io.kvcluster.security.Credentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** One KvCluster on a target. */
public final class Cluster {
    /** The name of the cluster that most scenarios share. Each scenario must restore its state. */
    public static final String SHARED = "e2e";

    public static final String CONTAINER = "storage-node";
    public static final Duration POLL = Duration.ofMillis(50);

    private static final ResourceDefinitionContext KIND = new ResourceDefinitionContext.Builder()
            .withGroup(KvCluster.GROUP)
            .withVersion(KvCluster.VERSION)
            .withKind(KvCluster.KIND)
            .withPlural("kvclusters")
            .withNamespaced(true)
            .build();
    private static final String FIELD_MANAGER = "kubectl";
    private static final String RING_KEY = "ring.json";

    private final Target target;
    private final String name;

    public Cluster(Target target, String name) {
        this.target = target;
        this.name = name;
    }

    /** Returns the shared cluster once it is settled, and creates it first if necessary. */
    public static Cluster shared(Target target) {
        Cluster cluster = new Cluster(target, SHARED);
        if (cluster.find().isEmpty()) {
            cluster.apply(Spec.shared(target));
        }
        cluster.awaitSettled();
        return cluster;
    }

    public String name() {
        return name;
    }

    public Target target() {
        return target;
    }

    /**
     * Applies the spec, like {@code kubectl apply --server-side}.
     *
     * @throws io.fabric8.kubernetes.client.KubernetesClientException if the API server rejects it
     */
    public void apply(Spec spec) {
        GenericKubernetesResource resource = Serialization.unmarshal(spec.yaml(name), GenericKubernetesResource.class);
        generic(target)
                .resource(resource)
                .fieldManager(FIELD_MANAGER)
                .forceConflicts()
                .serverSideApply();
    }

    /** Patches the spec, like {@code kubectl patch --type merge}. A null value removes a field. */
    public void patchSpec(String json) {
        generic(target).withName(name).patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":" + json + "}");
    }

    /** Sets the warm-up limit of {@link Spec#of}, for a cluster that was created under a CRD without that field. */
    public void limitWarmUp() {
        patchSpec(Serialization.asJson(Map.of(Spec.WARM_UP, Settings.warmUpSeconds())));
    }

    public void annotate(String annotation, String value) {
        generic(target)
                .withName(name)
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        Serialization.asJson(Map.of("metadata", Map.of("annotations", Map.of(annotation, value)))));
    }

    /** Untyped access, for specs that the typed model would fill with defaults or reject. */
    public static NonNamespaceOperation<
                    GenericKubernetesResource, GenericKubernetesResourceList, Resource<GenericKubernetesResource>>
            generic(Target target) {
        return target.client().genericKubernetesResources(KIND).inNamespace(target.namespace());
    }

    public Resource<KvCluster> resource() {
        return target.client()
                .resources(KvCluster.class)
                .inNamespace(target.namespace())
                .withName(name);
    }

    public Optional<KvCluster> find() {
        return Optional.ofNullable(resource().get());
    }

    public Optional<KvClusterStatus> status() {
        return find().map(KvCluster::getStatus);
    }

    /** Returns the status, or empty if the operator has not observed the current generation. */
    public Optional<KvClusterStatus> currentStatus() {
        return find().filter(cluster -> cluster.getStatus() != null
                        && cluster.getMetadata()
                                .getGeneration()
                                .equals(cluster.getStatus().observedGeneration()))
                .map(KvCluster::getStatus);
    }

    public boolean has(String condition, String value) {
        return condition(condition)
                .filter(found -> found.getStatus().equals(value))
                .isPresent();
    }

    public Optional<Condition> condition(String type) {
        return status().stream()
                .flatMap(status -> status.conditions().stream())
                .filter(condition -> condition.getType().equals(type))
                .findFirst();
    }

    public Optional<MemberStatus> member(String pod) {
        return status().stream()
                .flatMap(status -> status.members().stream())
                .filter(member -> member.name().equals(pod))
                .findFirst();
    }

    /** Returns the store ID that the status reports for the pod. */
    public String storeOf(String pod) {
        return member(pod).map(MemberStatus::storeId).orElseThrow();
    }

    public List<Blocker> blockers() {
        return status().map(KvClusterStatus::blockedBy).orElse(List.of());
    }

    /** Returns true if the hourly limit delays the replacement of this member. */
    public boolean isReplacementLimited(String pod) {
        return blockers().stream()
                .anyMatch(blocker -> blocker.check().equals("ReplacementsLimited")
                        && blocker.object().equals("Pod/" + pod));
    }

    /** Confirms that the store is permanently lost, as an administrator would, so that the operator replaces it. */
    public void confirmReplacement(String storeId) {
        annotate("kvcluster.io/replace-store", storeId);
    }

    public void awaitAvailable() {
        awaitStatus("Available", status -> isTrue(status, "Available"));
    }

    /**
     * Waits until the cluster is Available and not Degraded, Progressing or blocked, every member is live and ready,
     * and every node serves.
     */
    public void awaitSettled() {
        awaitSettled(target.patience());
    }

    public void awaitSettled(Duration limit) {
        awaitStatus(
                "settled",
                limit,
                status -> isTrue(status, "Available")
                        && !isTrue(status, "Degraded")
                        && status.blockedBy().isEmpty()
                        && find().map(cluster -> cluster.getSpec().replicas())
                                .equals(Optional.of(status.members().size()))
                        && status.members().stream().allMatch(MemberStatus::live)
                        && Objects.equals(
                                status.readyReplicas(), status.members().size())
                        && !isTrue(status, "Progressing"));
        await(name + ": every node serves")
                .atMost(target.patience())
                .pollInterval(POLL)
                .until(() -> nodes().stream().allMatch(node -> node.isReady() && node.seesAllUp()));
    }

    /**
     * Returns the leader of a single-leader cluster whose members are all up. A settled status may name no leader yet,
     * or a member that is about to hand leadership back to the first one in ring order.
     */
    public String awaitLeader() {
        String first = ring().orElseThrow().primary(0).getName();
        awaitStatus("led by " + first, status -> first.equals(status.leader()));
        return first;
    }

    public void awaitStatus(String what, Predicate<KvClusterStatus> condition) {
        awaitStatus(what, target.patience(), condition);
    }

    public void awaitStatus(String what, Duration limit, Predicate<KvClusterStatus> condition) {
        try {
            await(name + ": " + what)
                    .atMost(limit)
                    .pollInterval(POLL)
                    .until(() -> currentStatus().filter(condition).isPresent());
        } catch (org.awaitility.core.ConditionTimeoutException e) {
            throw new AssertionError(
                    name + " is not " + what + " within " + limit + ". Its status: "
                            + status().map(Serialization::asYaml).orElse("none"),
                    e);
        }
    }

    /** Runs an action that ends the pod's process, and waits until a new one serves and the cluster has settled. */
    public void restart(String pod, Runnable action) {
        restartWithoutSettling(pod, action);
        awaitSettled();
    }

    /** Like {@link #restart}, for a cluster that stays blocked. */
    public void restartWithoutSettling(String pod, Runnable action) {
        String before = incarnations().get(pod);
        action.run();
        awaitStatus("restarted", _ -> !before.equals(incarnations().getOrDefault(pod, before)));
        await(pod + " serves")
                .atMost(target.patience())
                .ignoreExceptions()
                .until(() -> node(pod).isReady());
    }

    public List<StatefulSet> statefulSets() {
        return target.client()
                .apps()
                .statefulSets()
                .inNamespace(target.namespace())
                .withLabel("kvcluster.io/cluster", name)
                .list()
                .getItems();
    }

    /** The messages of its events with this reason, oldest first. Events of an earlier cluster with the same name are left out. */
    public List<String> events(String reason) {
        Optional<String> uid = find().map(cluster -> cluster.getMetadata().getUid());
        return target.client().v1().events().inNamespace(target.namespace()).list().getItems().stream()
                .filter(event -> event.getInvolvedObject().getName().equals(name) && reason.equals(event.getReason()))
                .filter(event -> uid.isEmpty()
                        || uid.get().equals(event.getInvolvedObject().getUid()))
                .sorted(Comparator.comparing(event -> event.getMetadata().getCreationTimestamp()))
                .map(Event::getMessage)
                .toList();
    }

    /** Returns the storage pods, sorted by name. */
    public List<Pod> pods() {
        return target
                .client()
                .pods()
                .inNamespace(target.namespace())
                .withLabels(Map.of("kvcluster.io/cluster", name, "kvcluster.io/component", "node"))
                .list()
                .getItems()
                .stream()
                .sorted(Comparator.comparing(pod -> pod.getMetadata().getName()))
                .toList();
    }

    public List<String> podNames() {
        return pods().stream().map(pod -> pod.getMetadata().getName()).toList();
    }

    /** Returns a token for each pod that changes when the pod is recreated or its container restarts. */
    public Map<String, String> incarnations() {
        return pods().stream()
                .collect(Collectors.toMap(
                        pod -> pod.getMetadata().getName(),
                        pod -> pod.getMetadata().getUid() + " restarts "
                                + pod.getStatus().getContainerStatuses().stream()
                                        .mapToInt(container -> container.getRestartCount())
                                        .sum()));
    }

    public Optional<Pod> pod(String pod) {
        return Optional.ofNullable(target.client()
                .pods()
                .inNamespace(target.namespace())
                .withName(pod)
                .get());
    }

    public static boolean isReady(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() == null
                && pod.getStatus() != null
                && pod.getStatus().getConditions().stream()
                        .anyMatch(condition -> condition.getType().equals("Ready")
                                && condition.getStatus().equals("True"));
    }

    /** Returns a client for every pod that has an IP address. It is the admin user if the cluster requires authentication. */
    public List<NodeClient> nodes() {
        Optional<Credentials> credentials = requiredCredentials();
        return pods().stream()
                .filter(pod -> pod.getStatus() != null && pod.getStatus().getPodIP() != null)
                .map(pod -> new NodeClient(pod.getMetadata().getName(), target.reach(pod), credentials))
                .toList();
    }

    public NodeClient node(String pod) {
        return nodes().stream()
                .filter(node -> node.name().equals(pod))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("pod " + pod + " has no address"));
    }

    /** Returns the cluster's PVCs, including those whose pods no longer exist. */
    public List<PersistentVolumeClaim> claims() {
        return target.client()
                .persistentVolumeClaims()
                .inNamespace(target.namespace())
                .withLabel("kvcluster.io/cluster", name)
                .list()
                .getItems();
    }

    /** Deletes the pod's PVC. Kubernetes retains it until the pod is gone. */
    public void deleteClaimOf(String pod) {
        boolean none = target.client()
                .persistentVolumeClaims()
                .inNamespace(target.namespace())
                .withName("data-" + pod)
                .delete()
                .isEmpty();
        if (none) {
            throw new IllegalStateException("no claim of " + pod);
        }
    }

    public Optional<ConfigMap> ringMap() {
        return Optional.ofNullable(target.client()
                .configMaps()
                .inNamespace(target.namespace())
                .withName(name + "-ring")
                .get());
    }

    public Optional<Ring> ring() {
        return ringMap()
                .flatMap(map -> Optional.ofNullable(map.getData()))
                .flatMap(data -> Optional.ofNullable(data.get(RING_KEY)))
                .map(RingJson::read)
                .flatMap(check -> check instanceof RingCheck.Valid(Ring ring) ? Optional.of(ring) : Optional.empty());
    }

    /** Returns the decoded files of the Secret {@code NAME-suffix}. */
    public Optional<Map<String, String>> secret(String suffix) {
        return Optional.ofNullable(target.client()
                        .secrets()
                        .inNamespace(target.namespace())
                        .withName(name + "-" + suffix)
                        .get())
                .map(Secrets::files);
    }

    /** Returns the credentials of the generated admin user. */
    public Optional<Credentials> admin() {
        return secret("admin").map(CredentialsFiles::parse);
    }

    /** Empty unless the cluster requires authentication. */
    public Optional<Credentials> requiredCredentials() {
        return find().map(cluster -> cluster.getSpec().security())
                .map(Security::clientAuth)
                .or(() -> status().map(KvClusterStatus::security).map(SecurityState::clientAuth))
                .filter(mode -> mode == Security.ClientAuth.REQUIRED)
                .flatMap(_ -> admin());
    }

    /** Returns a connected client whose seeds are the current nodes. It is the admin user if the cluster requires authentication. */
    public KvClient connect() {
        return connectWithRequiredCredentials(clientConfig());
    }

    public KvClient connect(Credentials credentials) {
        return connect(clientConfig().withCredentials(credentials));
    }

    /** Returns a connected client that uses this credentials directory. */
    public KvClient connect(Path credentials) {
        return connect(clientConfig().withCredentials(credentials));
    }

    public KvClient connectWithMaxInFlight(int operations) {
        return connectWithRequiredCredentials(clientConfig().withMaxInFlight(operations));
    }

    private KvClient connectWithRequiredCredentials(KvClientConfig config) {
        return connect(requiredCredentials().map(config::withCredentials).orElse(config));
    }

    private KvClientConfig clientConfig() {
        return KvClientConfig.of(seeds().toArray(Address[]::new));
    }

    private static KvClient connect(KvClientConfig config) {
        KvClient client = KvClient.connect(config);
        client.awaitConnected(Duration.ofSeconds(5));
        return client;
    }

    /** Returns the gRPC addresses of the current nodes. */
    public List<Address> seeds() {
        return nodes().stream().map(node -> node.address().grpc()).toList();
    }

    /** Deletes the KvCluster and waits until it and its pods are gone. */
    public void delete() {
        FailedScenario.keepLogs(target, pods());
        resource().delete();
        awaitGone();
    }

    public void awaitGone() {
        await(name + " gone")
                .atMost(target.patience())
                .pollInterval(POLL)
                .until(() -> find().isEmpty() && pods().isEmpty());
    }

    private static boolean isTrue(KvClusterStatus status, String condition) {
        return status.conditions().stream()
                .anyMatch(found ->
                        found.getType().equals(condition) && found.getStatus().equals("True"));
    }
}
