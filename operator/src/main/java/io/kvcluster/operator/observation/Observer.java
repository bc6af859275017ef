package io.kvcluster.operator.observation;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.kvcluster.crd.ArchiveLocation;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Restore;
import io.kvcluster.crd.Topology;
import io.kvcluster.crd.VolumeLocation;
import io.kvcluster.operator.nodeadmin.NodeAdmin;
import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.WatchState;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.Durations;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.SecuritySetup;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingCheck;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds observations. Its only side effect is to update the set of watched nodes. */
public final class Observer {
    /** The kinds that only need to match their desired state and have no special handling. */
    public static final List<Class<? extends HasMetadata>> SUPPORTING_KINDS =
            List.of(ServiceAccount.class, Service.class, PodDisruptionBudget.class, NetworkPolicy.class);

    private final NodeAdmin nodes;
    private final KubernetesLookup site;
    private final InstantSource clock;

    public Observer(NodeAdmin nodes, KubernetesLookup site, InstantSource clock) {
        this.nodes = nodes;
        this.site = site;
        this.clock = clock;
    }

    /** @param effectiveSpec must contain a spec */
    public Observation observe(
            KvCluster cluster, EffectiveSpec effectiveSpec, SecuritySetup security, ResourceReader resources) {
        KvClusterSpec spec = effectiveSpec.spec().orElseThrow();
        ClusterKey key = ClusterKey.of(cluster);
        List<Pod> pods = resources.all(Pod.class).stream()
                .filter(pod -> Labels.NODE.equals(pod.getMetadata().getLabels().get(Labels.COMPONENT)))
                .toList();
        Map<String, PodView> views = views(key, spec, pods);
        List<ConfigMap> maps = resources.all(ConfigMap.class);
        Optional<ConfigMap> map = named(maps, Names.ringConfigMap(key.name()));
        RingRecord record = RingRecord.of(map.orElse(null), key.name());
        List<PersistentVolumeClaim> claims = byName(resources.all(PersistentVolumeClaim.class));
        List<HasMetadata> plain = new ArrayList<>();
        SUPPORTING_KINDS.forEach(kind -> plain.addAll(resources.all(kind)));
        List<StatefulSet> sets = byName(resources.all(StatefulSet.class));
        return new Observation(
                cluster,
                effectiveSpec,
                HeldSettings.apply(spec, record.written(), cluster.getStatus()),
                PodLayout.of(key.name(), spec, record.written(), claims),
                map,
                named(maps, Names.restoreConfigMap(key.name())),
                record,
                newerMemberRing(record, views),
                plain,
                sets,
                views,
                claims,
                surroundings(key, spec, sets, views, archiveClaims(key, spec, record)),
                security,
                nodes.watchedSince(key),
                clock.instant());
    }

    private static Optional<ConfigMap> named(List<ConfigMap> maps, String name) {
        return maps.stream()
                .filter(map -> map.getMetadata().getName().equals(name))
                .findFirst();
    }

    /** These PVCs lack the cluster's label, so they are not in the caches. */
    private Map<String, ArchiveClaim> archiveClaims(ClusterKey key, KvClusterSpec spec, RingRecord record) {
        Optional<Restore> source = spec.restoreSource()
                .filter(_ -> record.written().map(Archives::isRestoring).orElse(true));
        Map<String, ArchiveClaim> claims = new HashMap<>();
        Stream.<ArchiveLocation>concat(Stream.ofNullable(spec.backup()), source.stream())
                .flatMap(archive -> Stream.ofNullable(archive.volume()))
                .map(VolumeLocation::claimName)
                .distinct()
                .forEach(name -> site.archiveClaim(key.namespace(), name).ifPresent(claim -> claims.put(name, claim)));
        return claims;
    }

    /** A cluster with all its pods and no zones needs only the lookup of the namespace's user ID range. */
    private KubernetesEnvironment surroundings(
            ClusterKey key,
            KvClusterSpec spec,
            List<StatefulSet> sets,
            Map<String, PodView> pods,
            Map<String, ArchiveClaim> archiveClaims) {
        Map<String, String> zones = new HashMap<>();
        Topology topology = spec.topology();
        if (topology != null) {
            pods.forEach((name, pod) -> pod.label(topology.key())
                    .or(() -> pod.kubernetesNode().flatMap(node -> site.nodeLabel(node, topology.key())))
                    .ifPresent(zone -> zones.put(name, zone)));
        }
        Map<String, String> refusals = new HashMap<>();
        for (StatefulSet set : sets) {
            String name = set.getMetadata().getName();
            long there = pods.keySet().stream()
                    .filter(pod -> Names.isPodOf(pod, name))
                    .count();
            if (there < set.getSpec().getReplicas()) {
                site.podCreationError(set).ifPresent(why -> refusals.put(name, why));
            }
        }
        return new KubernetesEnvironment(site.assignsUserIds(key.namespace()), zones, refusals, archiveClaims);
    }

    private Map<String, PodView> views(ClusterKey key, KvClusterSpec spec, List<Pod> pods) {
        Map<String, PodView> views = new HashMap<>();
        pods.forEach(pod -> views.put(pod.getMetadata().getName(), new PodView(pod, Optional.empty())));
        nodes.watch(
                key,
                views.values().stream()
                        .filter(view -> !view.isTerminating())
                        .flatMap(view -> view.target().stream())
                        .collect(Collectors.toSet()),
                Durations.parse(spec.healing().downAfter()).orElse(Duration.ofSeconds(5)));
        Map<String, WatchState> states = nodes.states(key);
        views.replaceAll((_, view) -> new PodView(view.pod(), Optional.ofNullable(states.get(view.uid()))));
        return views;
    }

    /**
     * If members report a newer epoch than the ConfigMap, tries those with the highest epoch in turn until one returns
     * a valid ring at least that new.
     */
    private Optional<Ring> newerMemberRing(RingRecord record, Map<String, PodView> views) {
        long known = record.written().map(Ring::epoch).orElse(0L);
        long newest = views.values().stream().mapToLong(Observer::epoch).max().orElse(0L);
        if (newest <= known) {
            return Optional.empty();
        }
        return views.values().stream()
                .filter(view -> epoch(view) == newest)
                .sorted(Comparator.comparing(PodView::name))
                .flatMap(view -> view.target().stream())
                .flatMap(target -> nodes.fetchRing(target).stream())
                .flatMap(check -> check instanceof RingCheck.Valid(Ring ring) ? Stream.of(ring) : Stream.empty())
                .filter(ring -> ring.epoch() >= newest)
                .findFirst();
    }

    private static long epoch(PodView view) {
        return view.report().map(NodeReport::ringEpoch).orElse(0L);
    }

    private static <T extends HasMetadata> List<T> byName(List<T> objects) {
        return objects.stream()
                .sorted(Comparator.comparing(object -> object.getMetadata().getName()))
                .toList();
    }
}
