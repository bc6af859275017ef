package io.kvcluster.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatusBuilder;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Link;
import io.kvcluster.operator.link.LinkPlan;
import io.kvcluster.operator.moves.ReplacedStores;
import io.kvcluster.operator.nodeadmin.CallResult;
import io.kvcluster.operator.nodeadmin.Liveness;
import io.kvcluster.operator.nodeadmin.NodeReport.Phase;
import io.kvcluster.operator.nodeadmin.NodeTarget;
import io.kvcluster.operator.observation.Archives;
import io.kvcluster.operator.observation.FakeKubernetes;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.ReportBuilder;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.PodSettings;
import io.kvcluster.operator.resources.RingConfigMap;
import io.kvcluster.operator.status.Statuses;
import io.kvcluster.proto.backup.PlanRestoreRequest;
import io.kvcluster.proto.backup.RestorePartitionsRequest;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.proto.ring.MovePhase;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import io.kvcluster.ring.RingJson;
import io.kvcluster.ring.change.CopyProof;
import io.kvcluster.ring.change.GroupReport;
import io.kvcluster.ring.change.RingChange;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates how Kubernetes and the nodes of a {@link FakeKubernetes} react to the operator's writes.
 *
 * <p>Every write is checked against safety rules: an epoch has only one content, reads go to stores that have the data,
 * and no pod is removed while its store is needed. The operator can crash between any two writes and keeps no state
 * across a restart.
 */
final class ClusterSimulator {
    private static final int MAX_RECONCILIATIONS = 400;

    /** Thrown to simulate an operator crash. */
    static final class OperatorCrash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** A store's partitions and the ring that its node has adopted. */
    private static final class Store {
        final String id;
        final Set<Integer> holds = new TreeSet<>();

        @Nullable Ring ring;

        Store(String id) {
            this.id = id;
        }
    }

    final FakeKubernetes world;
    final List<String> executedSteps = new ArrayList<>();
    final List<String> startedPods = new ArrayList<>();

    /** The image with which each pod last started. */
    final Map<String, String> images = new HashMap<>();

    final SimulatedImport imports = new SimulatedImport();
    final SimulatedLink link = new SimulatedLink();
    private final Map<String, Store> stores = new TreeMap<>();
    private final Map<String, String> storeByClaim = new TreeMap<>();
    private final List<Ring> written = new ArrayList<>();
    private @Nullable Ring newest;
    private final Map<Long, String> hashes = new HashMap<>();
    private Planner planner = new Planner(PodSettings.of(FakeKubernetes.IMAGE));
    private final Set<String> unreachable = new HashSet<>();
    private final Set<String> cutOffFromOperator = new TreeSet<>();
    private final Set<String> stuck = new TreeSet<>();
    private final Set<String> lost = new HashSet<>();
    private BiConsumer<String, ReportBuilder> reportModifier = (_, _) -> {};
    private List<Wait> waits = List.of();
    private @Nullable LaggingCaches caches;
    /**
     * The last epoch that reassigned a partition without survivors. Its new replicas hold it, empty, before they adopt
     * that ring.
     */
    private long restartedEmptyAt;

    private int disks;
    private int sets;
    private int writesLeft = Integer.MAX_VALUE;

    private ClusterSimulator(FakeKubernetes world) {
        this.world = world;
        world.nodes().onBackupCall(this::serveBackupCall);
    }

    private void adoptFirstRing() {
        recordFirstRing(world.ring());
        for (Member member : world.ring().members()) {
            Store store = new Store(member.getStoreId());
            store.ring = world.ring();
            store.holds.addAll(world.ring().partitionsOf(store.id));
            stores.put(store.id, store);
            storeByClaim.put(Names.claim(member.getName()), store.id);
        }
        simulateKubernetesAndNodes();
    }

    private void recordFirstRing(Ring first) {
        assertThat(newest)
                .as("the ring that exists when a first ring is written")
                .isNull();
        newest = first;
        written.add(first);
        hashes.put(first.epoch(), first.hash());
    }

    static ClusterSimulator settled(String spec) {
        ClusterSimulator simulator = new ClusterSimulator(FakeKubernetes.settled(spec));
        simulator.adoptFirstRing();
        return simulator;
    }

    /** Returns a simulation in which only the KvCluster exists. */
    static ClusterSimulator justApplied(String spec) {
        return new ClusterSimulator(FakeKubernetes.justApplied(spec));
    }

    /** Kills the pod. It restarts on its volume with the current template. */
    ClusterSimulator kill(String pod) {
        world.podGone(pod).forgetAcknowledgement(pod);
        simulateKubernetesAndNodes();
        return this;
    }

    ClusterSimulator runUntil(Predicate<ClusterSimulator> condition) {
        for (int i = 0; i < MAX_RECONCILIATIONS; i++) {
            reconcile();
            if (condition.test(this)) {
                return this;
            }
        }
        throw new AssertionError("not reached; waiting for " + waitMessages() + "; steps: " + executedSteps);
    }

    ClusterSimulator applySpec(String spec) {
        world.withSpec(spec);
        return this;
    }

    /** Makes the pods unreachable for the operator and for other nodes. Kubernetes still reports them as ready. */
    ClusterSimulator makeUnreachable(String... pods) {
        unreachable.addAll(List.of(pods));
        simulateKubernetesAndNodes();
        return this;
    }

    /** Makes the pods unreachable for the operator only. */
    ClusterSimulator cutOffFromOperator(String... pods) {
        cutOffFromOperator.addAll(List.of(pods));
        return makeUnreachable(pods);
    }

    ClusterSimulator makeReachable(String... pods) {
        List.of(pods).forEach(unreachable::remove);
        List.of(pods).forEach(cutOffFromOperator::remove);
        simulateKubernetesAndNodes();
        return this;
    }

    /** Deletes the pod's PVC and volume. The pod restarts on a new PVC. */
    ClusterSimulator losePvc(String pod) {
        lost.add(storeOf(pod));
        storeByClaim.remove(Names.claim(pod));
        world.podGone(pod).forgetAcknowledgement(pod).claimGone(pod);
        simulateKubernetesAndNodes();
        return this;
    }

    /** Wipes the pod's volume but keeps its PVC. */
    ClusterSimulator wipeVolume(String pod) {
        lost.add(storeOf(pod));
        storeByClaim.put(Names.claim(pod), newDisk());
        imports.nodeRestarted(pod);
        world.forgetAcknowledgement(pod);
        simulateKubernetesAndNodes();
        return this;
    }

    /** Modifies the nodes' reports before the operator receives them. */
    ClusterSimulator modifyReports(BiConsumer<String, ReportBuilder> change) {
        reportModifier = change;
        simulateKubernetesAndNodes();
        return this;
    }

    /** Crashes the operator after the given number of further writes. */
    ClusterSimulator crashOperatorAfter(int writes) {
        writesLeft = writes;
        return this;
    }

    /** Restarts the operator, which discards node liveness and ring acknowledgements, and reconciles once. */
    ClusterSimulator restartOperator() {
        writesLeft = Integer.MAX_VALUE;
        world.all(Pod.class).forEach(pod -> world.forgetAcknowledgement(name(pod)));
        world.all(Pod.class).forEach(pod -> world.liveness(name(pod), Liveness.UNKNOWN));
        reconcile();
        return this;
    }

    /** Restarts the operator as another version with a different default image. */
    ClusterSimulator upgradeOperator(String defaultImage) {
        planner = new Planner(PodSettings.of(defaultImage));
        return restartOperator();
    }

    /** Reconciles until three consecutive reconciliations plan no steps. */
    ClusterSimulator run() {
        int idle = 0;
        for (int i = 0; i < MAX_RECONCILIATIONS && idle < 3; i++) {
            idle = reconcile() ? 0 : idle + 1;
        }
        assertThat(idle)
                .as("still busy after %d reconciliations: %s", MAX_RECONCILIATIONS, executedSteps)
                .isEqualTo(3);
        return this;
    }

    ClusterSimulator reconcileTimes(int count) {
        for (int i = 0; i < count; i++) {
            reconcile();
        }
        return this;
    }

    /**
     * Makes reconciliations read caches that lag behind the API server. Each kind lags independently and never goes
     * backwards.
     */
    ClusterSimulator useLaggingCaches(Random chance) {
        caches = new LaggingCaches(world, chance);
        return this;
    }

    ClusterSimulator useCurrentCaches() {
        caches = null;
        return this;
    }

    /** Reconciles once and returns whether any step was planned. */
    boolean reconcile() {
        Observation look = caches == null ? world.observe() : world.observe(caches.next());
        Plan plan = planner.plan(look);
        waits = new ArrayList<>(plan.waits());
        for (Step step : plan.steps()) {
            Optional<Step> now = step.needsRecheck()
                    ? planner.plan(world.observe()).steps().stream()
                            .filter(step::isSameAs)
                            .findFirst()
                    : Optional.of(step);
            if (now.isPresent()) {
                write(now.get());
            }
        }
        world.withStatus(Statuses.of(look, waits, plan.steps().stream().anyMatch(Step::isProgress), plan.progress()));
        simulateKubernetesAndNodes();
        return !plan.steps().isEmpty();
    }

    KvClusterStatus status() {
        return world.cluster().getStatus();
    }

    List<String> waits() {
        return waits.stream().map(wait -> wait.name() + " " + wait.object()).toList();
    }

    String waitMessages() {
        return String.join("; ", waits.stream().map(Wait::message).toList());
    }

    /** Returns the newest ring that was written, even if the ConfigMap has lost it. */
    Ring ring() {
        return Objects.requireNonNull(newest, "no ring was written");
    }

    /**
     * Applies an external change to the ring ConfigMap. Rings that no store has adopted are forgotten, so their epochs
     * may be rewritten with different content.
     */
    ClusterSimulator loseRing(Consumer<ClusterSimulator> how) {
        Ring known = stores.values().stream()
                .flatMap(store -> Optional.ofNullable(store.ring).stream())
                .max(Comparator.comparingLong(Ring::epoch))
                .orElseThrow();
        hashes.keySet().removeIf(epoch -> epoch > known.epoch());
        newest = known;
        how.accept(this);
        return this;
    }

    /** Returns every ring that was written, oldest first. */
    List<Ring> written() {
        return List.copyOf(written);
    }

    List<String> members() {
        return ring().members().stream()
                .map(member -> member.getName() + " " + member.getState())
                .toList();
    }

    List<String> pods() {
        return world.all(Pod.class).stream()
                .map(ClusterSimulator::name)
                .sorted()
                .toList();
    }

    Map<String, String> drainedLabels() {
        Map<String, String> marks = new TreeMap<>();
        world.all(PersistentVolumeClaim.class).forEach(claim -> {
            String store = claim.getMetadata().getLabels().get(Labels.DRAINED);
            if (store != null) {
                marks.put(claim.getMetadata().getName(), store);
            }
        });
        return marks;
    }

    String storeOf(String pod) {
        return storeByClaim.get(Names.claim(pod));
    }

    // --- operator writes

    private void write(Step step) {
        if (writesLeft-- == 0) {
            throw new OperatorCrash();
        }
        executedSteps.add(step.describe());
        switch (step) {
            case Step.RecordSpec(String json) -> world.rememberSpec(json);
            case Step.Create create -> put(create.desired());
            case Step.Apply apply -> put(apply.desired());
            case Step.Revert revert -> put(revert.desired());
            case Step.UpdateMetadata update -> update.observed().setMetadata(update.metadata());
            case Step.ShrinkStatefulSet shrink -> put(shrink.desired());
            case Step.StopPods stop -> put(stop.desired());
            case Step.AdvanceRing advance -> publish(advance.next());
            case Step.ForcedRecovery recovery -> {
                lost.addAll(recovery.next().table().getRecovery().getExcludedStoresList());
                publish(recovery.next());
            }
            case Step.RefuseRecovery(String _, String annotation) -> world.annotate(Labels.FORCE_RECOVERY, annotation);
            case Step.WithdrawLink(Ring next, String refusal) -> {
                publish(next);
                RingConfigMap.annotate(world.observe().ringMap().orElseThrow(), LinkPlan.REFUSAL_ANNOTATION, refusal);
            }
            case Step.RefuseUnlink(String _, String annotation) -> world.annotate(Link.UNLINK_ANNOTATION, annotation);
            case Step.PushRing push -> push.targets().forEach(target -> deliverRing(push, target));
            case Step.LabelClaim label -> world.claimLabel(podOf(label.claim()), Labels.CLUSTER_ID, label.clusterId());
            case Step.ProtectClaim protect ->
                world.claim(
                        podOf(protect.claim()),
                        claim -> claim.edit()
                                .editMetadata()
                                .addToAnnotations(protect.annotations())
                                .endMetadata()
                                .build());
            case Step.MarkDrained mark -> world.claimLabel(podOf(mark.claim()), Labels.DRAINED, mark.storeId());
            case Step.UnmarkDrained mark -> world.claim(podOf(mark.claim()), ClusterSimulator::withoutDrainedLabel);
            case Step.DeleteClaim delete -> deleteClaim(delete.claim());
            case Step.QuarantineClaim set -> quarantine(set);
            case Step.GrowVolume grow -> grow(grow);
            case Step.RecreateStatefulSet recreate -> orphan(recreate);
            case Step.RestartPod restart -> restart(restart.pod());
            case Step.CreateRingMap _ -> world.emptyRingMap();
            case Step.RestoreRing restore -> restore(restore.ring());
            case Step.WriteFirstRing first -> writeFirst(first);
            case Step.PlanRestore plan ->
                waits.addAll(new RestoreCalls(world.nodes())
                        .plan(
                                plan,
                                () -> new StepRunner.Recheck(world.observe(), planner.plan(world.observe())),
                                store -> {
                                    write(store);
                                    return List.of();
                                }));
            case Step.StorePlan store -> world.put(store.desired());
            case Step.AssignPartitions assign -> waits.addAll(new RestoreCalls(world.nodes()).assign(assign));
        }
    }

    private void writeFirst(Step.WriteFirstRing step) {
        Ring first = ((RingChange.Created) step.ring("demo", FakeKubernetes.CLUSTER_ID)).ring();
        step.restore().ifPresent(plan -> {
            world.put(plan.loadedBy(first.clusterId()).toConfigMap(world.observe()));
            if (writesLeft-- == 0) {
                throw new OperatorCrash();
            }
        });
        recordFirstRing(first);
        first.members()
                .forEach(member ->
                        stores.get(member.getStoreId()).holds.addAll(first.partitionsOf(member.getStoreId())));
        world.writeRing(first);
    }

    private CallResult<? extends Message> serveBackupCall(NodeTarget node, Message request) {
        assertThat(world.observe()
                        .pod(node.pod())
                        .orElseThrow()
                        .pod()
                        .getMetadata()
                        .getAnnotations())
                .as("%s has an archive to restore from", node.pod())
                .containsKey("kvcluster.io/restore-hash");
        if (unreachable.contains(node.pod())) {
            return new CallResult.Failed<>("UNAVAILABLE");
        }
        return new CallResult.Responded<Message>(
                request instanceof PlanRestoreRequest plan
                        ? imports.plan(node.pod(), plan)
                        : imports.assign(
                                node.pod(),
                                Objects.requireNonNull(stores.get(storeOf(node.pod())).ring),
                                (RestorePartitionsRequest) request));
    }

    /** Advances the imports if all replicas are running with their own stores. */
    private void importData(List<String> running) {
        for (String pod : running) {
            Ring ring = stores.get(storeOf(pod)).ring;
            if (ring != null
                    && Archives.isRestoring(ring)
                    && IntStream.range(0, ring.partitions())
                            .boxed()
                            .flatMap(p -> ring.holders(p).stream())
                            .allMatch(member -> running.contains(member.getName())
                                    && !unreachable.contains(member.getName())
                                    && !lost.contains(member.getStoreId()))) {
                imports.advance(pod, ring);
            }
        }
    }

    private void restart(String pod) {
        String store = storeOf(pod);
        for (int p = 0; newest != null && p < ring().partitions(); p++) {
            List<Member> replicas = ring().replicas(p);
            boolean its =
                    replicas.stream().anyMatch(member -> member.getStoreId().equals(store));
            long others = replicas.stream()
                    .filter(member -> !member.getStoreId().equals(store) && !stuck.contains(member.getName()))
                    .count();
            assertThat(!its || stuck.contains(pod) || others >= Math.min(ring().majority(p), replicas.size() - 1))
                    .as("without %s partition %d has no quorum", pod, p)
                    .isTrue();
        }
        world.podGone(pod).forgetAcknowledgement(pod);
        stuck.remove(pod);
    }

    private void quarantine(Step.QuarantineClaim step) {
        assertThat(pods()).doesNotContain(podOf(step.claim()));
        world.claimLabel(podOf(step.claim()), Labels.QUARANTINED, step.since());
    }

    private void grow(Step.GrowVolume step) {
        world.claim(podOf(step.claim()), claim -> withSize(claim, step.to()));
    }

    private static PersistentVolumeClaim withSize(PersistentVolumeClaim claim, String size) {
        return new PersistentVolumeClaimBuilder(claim)
                .editSpec()
                .withNewResources()
                .addToRequests("storage", new Quantity(size))
                .endResources()
                .endSpec()
                .editOrNewStatus()
                .addToCapacity("storage", new Quantity(size))
                .endStatus()
                .build();
    }

    private void orphan(Step.RecreateStatefulSet step) {
        world.remove(StatefulSet.class, step.set());
    }

    /** Removes the quarantine label, as an administrator would. */
    static PersistentVolumeClaim released(PersistentVolumeClaim claim) {
        return new PersistentVolumeClaimBuilder(claim)
                .editMetadata()
                .removeFromLabels(Labels.QUARANTINED)
                .endMetadata()
                .build();
    }

    private static PersistentVolumeClaim withoutDrainedLabel(PersistentVolumeClaim claim) {
        return new PersistentVolumeClaimBuilder(claim)
                .editMetadata()
                .removeFromLabels(Labels.DRAINED)
                .endMetadata()
                .build();
    }

    private void put(HasMetadata object) {
        if (!(object instanceof StatefulSet set)) {
            world.put(object);
            return;
        }
        Optional<StatefulSet> before = set(set.getMetadata().getName());
        String seen = set.getMetadata().getResourceVersion();
        String found = before.map(old -> old.getMetadata().getResourceVersion()).orElse(null);
        if (caches != null && seen != null && !seen.equals(found)) {
            return; // conflict: the write is based on an older resource version
        }
        if (caches != null && seen == null && before.isPresent()) {
            assertThat(set.getSpec().getReplicas())
                    .as("a write from a cache that lacks the StatefulSet removes no pods")
                    .isGreaterThanOrEqualTo(before.get().getSpec().getReplicas());
        }
        long generation = before.map(old -> old.getMetadata().getGeneration()).orElse(0L) + 1;
        world.put(new StatefulSetBuilder(set)
                .editMetadata()
                .withUid(before.map(old -> old.getMetadata().getUid()).orElseGet(() -> "uid-set-" + sets++))
                .withGeneration(generation)
                .withResourceVersion("s" + generation)
                .endMetadata()
                .withStatus(new StatefulSetStatusBuilder()
                        .withObservedGeneration(generation)
                        .build())
                .build());
        assertThat(caches != null && seen == null ? found : seen)
                .as("a StatefulSet write is based on the current resource version")
                .isEqualTo(found);
    }

    /** A restored ring must be one that was written before. */
    private void restore(Ring found) {
        assertThat(found.hash()).isEqualTo(hashes.get(found.epoch()));
        assertThat(found.epoch()).as("the restored ring is the newest").isEqualTo(ring().epoch());
        world.writeRing(found);
    }

    private void publish(Ring next) {
        assertThat(next.epoch()).isEqualTo(ring().epoch() + 1);
        assertThat(next.table().getPreviousHash()).isEqualTo(ring().hash());
        String other = hashes.put(next.epoch(), next.hash());
        assertThat(other).as("epoch %d is written once", next.epoch()).isNull();
        written.add(next);
        Ring before = ring();
        link.check(before, next);
        newest = next;
        Observation look = world.observe();
        ConfigMap map = RingConfigMap.withRing(look.ringMap().orElseThrow(), RingJson.write(next.table()));
        ReplacedStores.replacementTimes(look, next)
                .ifPresent(times -> RingConfigMap.annotate(map, Labels.REPLACEMENT_TIMES, times));
        world.ringMap(map);
        for (int p = 0; p < next.partitions(); p++) {
            int partition = p;
            if (before.holders(p).stream().allMatch(Member::getDiskGone)) {
                next.replicas(p)
                        .forEach(member -> stores.get(member.getStoreId()).holds.add(partition));
                restartedEmptyAt = next.epoch();
                imports.partitionLost(p);
            }
            if (Archives.isRestoring(before) && !next.isLoading()) {
                imports.assertComplete(p);
                assertThat(next.readers(p))
                        .as("partition %d has a replica when clients are admitted", p)
                        .anyMatch(member -> !lost.contains(member.getStoreId()));
            }
            assertThat(next.readers(p))
                    .as("every reader of partition %d holds its data", p)
                    .allMatch(member -> lost.contains(member.getStoreId())
                            || stores.get(member.getStoreId()).holds.contains(partition));
        }
    }

    private void deliverRing(Step.PushRing push, NodeTarget target) {
        Store store = stores.get(storeOf(target.pod()));
        if (store.ring != null && push.publication().ring().epoch() < store.ring.epoch()) {
            return; // a node refuses an older ring
        }
        store.ring = push.publication().ring();
        assertThat(store.ring.hash()).isEqualTo(hashes.get(store.ring.epoch()));
        world.nodes().acknowledged(target.uid(), push.publication());
    }

    private void deleteClaim(String claim) {
        assertThat(pods()).doesNotContain(podOf(claim));
        assertThat(stores.get(storeByClaim.get(claim)).holds).isEmpty();
        storeByClaim.remove(claim);
        world.claimGone(podOf(claim));
    }

    // --- simulated Kubernetes and nodes

    private void simulateKubernetesAndNodes() {
        Set<String> wanted = new TreeSet<>();
        world.all(StatefulSet.class).forEach(set -> {
            for (int i = 0; i < set.getSpec().getReplicas(); i++) {
                wanted.add(Names.pod(set.getMetadata().getName(), i));
            }
        });
        for (String pod : pods()) {
            boolean orphan = set(setOf(pod)).isEmpty();
            if (!wanted.remove(pod) && !orphan) {
                removePod(pod);
            }
        }
        wanted.forEach(this::startPod);
        stuck.retainAll(pods());
        stuck.forEach(world::pending);
        List<String> running =
                pods().stream().filter(pod -> !stuck.contains(pod)).toList();
        spreadRingToNonMembers(running);
        running.forEach(pod -> moveData(stores.get(storeOf(pod))));
        importData(running);
        running.forEach(this::report);
    }

    private void startPod(String pod) {
        boolean quarantined = Optional.ofNullable(world.claims().get(Names.claim(pod)))
                .filter(claim -> claim.getMetadata().getLabels().containsKey(Labels.QUARANTINED))
                .isPresent();
        assertThat(quarantined).as("%s starts on a quarantined volume", pod).isFalse();
        boolean fresh = !storeByClaim.containsKey(Names.claim(pod));
        storeByClaim.computeIfAbsent(Names.claim(pod), _ -> newDisk());
        StatefulSetSpec set = set(setOf(pod)).orElseThrow().getSpec();
        PodTemplateSpec made = set.getTemplate();
        world.startPod(pod, made.getMetadata().getAnnotations().get(Labels.POD_HASH));
        world.podLabels(pod, made.getMetadata().getLabels());
        world.podAnnotations(pod, made.getMetadata().getAnnotations());
        imports.nodeRestarted(pod);
        startedPods.add(pod);
        images.put(pod, made.getSpec().getContainers().getFirst().getImage());
        if (cannotStart(made) || lacksClaim(made)) {
            stuck.add(pod);
        }
        if (fresh) {
            PersistentVolumeClaim template = set.getVolumeClaimTemplates().getFirst();
            String size = template.getSpec()
                    .getResources()
                    .getRequests()
                    .get("storage")
                    .toString();
            world.claim(
                    pod,
                    claim -> withSize(claim, size)
                            .edit()
                            .editMetadata()
                            .addToAnnotations(template.getMetadata().getAnnotations())
                            .endMetadata()
                            .build());
        }
    }

    /** Returns whether the template has a missing image, an unsatisfiable CPU request or a nonexistent zone. */
    private static boolean cannotStart(PodTemplateSpec made) {
        Container container = made.getSpec().getContainers().getFirst();
        boolean hungry = container.getResources() != null
                && container.getResources().getRequests() != null
                && new BigDecimal(1000)
                                .compareTo(Quantity.getAmountInBytes(
                                        container.getResources().getRequests().get("cpu")))
                        <= 0;
        return hungry
                || container.getImage().startsWith("missing")
                || "nowhere".equals(made.getMetadata().getLabels().get(Labels.ZONE));
    }

    private boolean lacksClaim(PodTemplateSpec made) {
        return made.getSpec().getVolumes().stream()
                .flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
                .anyMatch(source -> world.lookup()
                        .archiveClaim("ns", source.getClaimName())
                        .filter(claim -> claim.bindable() && !claim.terminating())
                        .isEmpty());
    }

    private static String setOf(String pod) {
        return pod.substring(0, pod.lastIndexOf('-'));
    }

    /** A node that is no longer a member receives newer rings only from its peers. */
    private void spreadRingToNonMembers(List<String> running) {
        List<Store> heard = running.stream()
                .filter(pod -> !unreachable.contains(pod))
                .map(pod -> stores.get(storeOf(pod)))
                .toList();
        Optional<Ring> newest = heard.stream()
                .flatMap(store -> Optional.ofNullable(store.ring).stream())
                .max(Comparator.comparingLong(Ring::epoch));
        for (Store store : heard) {
            if (store.ring != null && newest.orElseThrow().member(store.id).isEmpty()) {
                store.ring = newest.orElseThrow();
            }
        }
    }

    private String newDisk() {
        Store store = new Store(String.format("%016x", 0xd15c000 + disks++));
        stores.put(store.id, store);
        return store.id;
    }

    private void removePod(String pod) {
        if (world.cluster().getSpec().stopped()) {
            world.podGone(pod).forgetAcknowledgement(pod);
            return;
        }
        Store store = stores.get(storeOf(pod));
        assertThat(ring().members())
                .as("no member's pod is removed")
                .noneMatch(member ->
                        member.getName().equals(pod) || member.getStoreId().equals(store.id));
        assertThat(store.holds)
                .as("partitions held by %s when it is removed", pod)
                .isEmpty();
        world.podGone(pod).forgetAcknowledgement(pod);
    }

    private void moveData(Store store) {
        Ring ring = store.ring;
        if (ring == null) {
            return;
        }
        for (int p = 0; p < ring.partitions(); p++) {
            int partition = p;
            boolean source = ring.replicas(p).stream()
                    .filter(member -> !lost.contains(member.getStoreId()))
                    .anyMatch(member -> stores.get(member.getStoreId()).holds.contains(partition));
            if (ring.joins(p, store.id) && source) {
                store.holds.add(p);
            }
        }
        store.holds.removeIf(p -> ring.epoch() >= restartedEmptyAt && !ring.isHolder(p, store.id));
    }

    private void report(String pod) {
        Store store = stores.get(storeOf(pod));
        Set<String> heard = new TreeSet<>();
        pods().stream()
                .filter(other -> !unreachable.contains(other) || cutOffFromOperator.contains(other))
                .forEach(other -> heard.add(storeOf(other)));
        Ring ring = store.ring;
        if (ring != null) {
            world.nodes().ring(FakeKubernetes.uid(pod), new RingCheck.Valid(ring));
        }
        world.replaceReport(pod, store.id, told -> {
            if (ring != null) {
                told.clusterId = ring.clusterId();
                told.epoch = ring.epoch();
                told.hash = ring.hash();
                told.phase = ring.member(store.id).isPresent() && !ring.isExcluded(store.id)
                        ? Phase.SERVING
                        : Phase.WAITING_FOR_RING;
                told.copies = copies(ring, store);
                told.groups = IntStream.range(0, ring.partitions())
                        .filter(partition -> ring.moves(partition) || ring.isHandedOver(partition))
                        .mapToObj(partition -> new GroupReport(partition, ring.changedEpoch(partition), false))
                        .toList();
                told.link = link.report(ring, store.id);
                told.restore = imports.report(pod).filter(_ -> ring.isLoading());
                told.holds(ring.partitionsOf(store.id).size(), store.holds.size());
            }
            stores.keySet().forEach(peer -> told.peers.put(peer, heard.contains(peer)));
            reportModifier.accept(pod, told);
        });
        if (unreachable.contains(pod)) {
            world.liveness(pod, Liveness.DOWN);
        }
    }

    private List<CopyProof> copies(Ring ring, Store store) {
        List<CopyProof> copies = new ArrayList<>();
        for (int p = 0; p < ring.partitions(); p++) {
            if (ring.moves(p) && ring.isTarget(p, store.id) && ring.move(p).getPhase() == MovePhase.COPY) {
                List<String> others = ring.replicas(p).stream()
                        .filter(member -> !unreachable.contains(member.getName()) && !stuck.contains(member.getName()))
                        .map(Member::getStoreId)
                        .filter(id -> !id.equals(store.id) && !lost.contains(id))
                        .toList();
                copies.add(new CopyProof(p, ring.copyEpoch(p), store.holds.contains(p), others, others));
            }
        }
        return copies;
    }

    private Optional<StatefulSet> set(String name) {
        return world.all(StatefulSet.class).stream()
                .filter(set -> set.getMetadata().getName().equals(name))
                .findFirst();
    }

    private static String name(Pod pod) {
        return pod.getMetadata().getName();
    }

    private static String podOf(String claim) {
        return claim.substring(Names.claim("").length());
    }
}
