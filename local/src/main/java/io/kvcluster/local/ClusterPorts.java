package io.kvcluster.local;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.PatchType;
import io.kvcluster.kubeapi.resource.WriteOptions;
import io.kvcluster.local.PortTable.Pair;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives each KvCluster its own pair of localhost ports. Pair <i>n</i>, counted from 0, has the configured HTTP port plus
 * <i>n</i> and the configured gRPC port plus 10<i>n</i>. A cluster that authenticates clients also gets the configured HTTPS port plus <i>n</i>, and its {@link AdminCredentials}. One with spec.resp gets the configured Redis port plus <i>n</i>.
 *
 * <p>The first pair moves to another ready cluster if its owner is deleted, as after a restore. The pair of a linked
 * cluster does not: the other cluster's link names it, and a failback recreates the owner. Use from one thread.
 */
public final class ClusterPorts {
    private final LocalCluster cluster;
    private final LocalConfig config;
    private final Consumer<String> report;
    private final List<ExposedService> listeners = new ArrayList<>();
    private final List<Pair> pairs = new ArrayList<>();
    private List<Pair> saved;

    private ClusterPorts(LocalCluster cluster, Consumer<String> report) {
        this.cluster = cluster;
        this.config = cluster.config();
        this.report = report;
        this.saved = PortTable.read(config.stateDirectory());
    }

    /**
     * Opens the ports of the given clusters and of those that had ports in the previous run.
     *
     * @param first the clusters that get the first pairs, in this order
     * @param report receives a message for the user after each change
     * @throws LocalException if a port for one of {@code first} is in use
     */
    public static ClusterPorts open(LocalCluster cluster, List<ClusterName> first, Consumer<String> report) {
        ClusterPorts ports = new ClusterPorts(cluster, report);
        ports.reopen(first);
        return ports;
    }

    private void reopen(List<ClusterName> first) {
        for (ClusterName name : first) {
            boolean reserved = saved.stream().anyMatch(pair -> pair.reserved() && name.equals(pair.owner()));
            add(cluster.openPorts(pairs.size()), name, reserved);
        }
        for (Pair earlier : saved.subList(Math.min(first.size(), saved.size()), saved.size())) {
            ClusterName owner = earlier.owner();
            boolean keeps = owner != null && !first.contains(owner);
            add(openNext(), keeps ? owner : null, keeps && earlier.reserved());
        }
        if (pairs.isEmpty()) {
            add(cluster.openPorts(0), null, false);
        }
        moveLinks();
        if (saved.isEmpty() && first.isEmpty()) {
            // A state directory of an earlier release has clusters, but no table.
            kvClusters().stream()
                    .findFirst()
                    .ifPresent(object -> pairs.set(0, pairs.getFirst().ownedBy(ClusterName.of(object), false)));
        }
        save();
    }

    /** Keeps the existing links working if their targets now have other ports than in the previous run. */
    private void moveLinks() {
        LinkAddresses moved = new LinkAddresses();
        for (Pair earlier : saved) {
            ClusterName owner = earlier.owner();
            if (owner != null && earlier.reserved()) {
                if (portsOf(owner).isEmpty()) {
                    assign(owner, true);
                }
                moved.add(earlier.grpc(), portsOf(owner).orElseThrow().grpc());
            }
        }
        for (ObjectNode object : kvClusters()) {
            ClusterName name = ClusterName.of(object);
            moved.translate(object.deepCopy()).ifPresent(address -> {
                ObjectNode patch = Json.object();
                patch.withObject("/spec/link").put("address", address);
                cluster.resources()
                        .patch(
                                cluster.kvClusterKind(),
                                name.namespace(),
                                name.name(),
                                "",
                                PatchType.MERGE,
                                patch,
                                WriteOptions.forManager("kv-local"));
                report.accept(name.name() + ": spec.link.address is now " + address);
            });
        }
    }

    /** Returns the translation for a manifest that links its clusters through the default ports of the first pairs. */
    public LinkAddresses fromDefaults(int clusters) {
        LinkAddresses addresses = new LinkAddresses();
        for (int i = 0; i < clusters; i++) {
            addresses.add(LocalConfig.Ports.DEFAULT.pair(i).grpc(), pairs.get(i).grpc());
        }
        return addresses;
    }

    /** Returns the first pair that belongs to the cluster. */
    public Optional<Pair> portsOf(ClusterName name) {
        return pairs.stream().filter(pair -> name.equals(pair.owner())).findFirst();
    }

    /** Returns the existing clusters that own the first pair or a reserved one, in the order of their ports. */
    public List<ClusterName> mainClusters() {
        Set<ClusterName> existing = kvClusters().stream().map(ClusterName::of).collect(Collectors.toSet());
        return IntStream.range(0, pairs.size())
                .filter(i -> i == 0 || pairs.get(i).reserved())
                .mapToObj(i -> Optional.ofNullable(pairs.get(i).owner()))
                .flatMap(Optional::stream)
                .filter(existing::contains)
                .distinct()
                .toList();
    }

    /** Follows the creation and deletion of KvClusters and their Services. Call it periodically. */
    public void refresh() {
        Map<ClusterName, ObjectNode> existing = new LinkedHashMap<>();
        kvClusters().forEach(object -> existing.put(ClusterName.of(object), object));
        pairs.replaceAll(pair -> {
            ObjectNode owner = existing.get(pair.owner());
            if (owner == null) {
                return pair.reserved() ? pair : pair.ownedBy(null, false);
            }
            return pair.ownedBy(pair.owner(), pair.reserved() || isLinked(owner));
        });
        existing.forEach((name, object) -> {
            // A secondary becomes ready only after the primary has reached it.
            String phase = Json.text(object, "status", "phase");
            boolean usable = isLinked(object) || phase.equals("Ready") || phase.equals("WarmingUp");
            boolean succeeds = pairs.getFirst().owner() == null && !isLinked(object);
            if (usable && (succeeds || portsOf(name).isEmpty())) {
                assign(name, isLinked(object));
            }
        });
        Set<ClusterName> authenticating = new HashSet<>(existing.keySet());
        authenticating.removeIf(name -> !authenticatesClients(Objects.requireNonNull(existing.get(name))));
        AdminCredentials.refresh(cluster, authenticating);
        for (int i = 0; i < pairs.size(); i++) {
            listeners
                    .get(i)
                    .expose(Optional.ofNullable(pairs.get(i).owner())
                            .flatMap(this::clientService)
                            .orElse(null));
            refreshHttps(i, authenticating.contains(pairs.get(i).owner()));
            ObjectNode owner = existing.get(pairs.get(i).owner());
            refreshResp(i, owner != null && owner.path("spec").has("resp"));
            pairs.set(
                    i,
                    pairs.get(i)
                            .with(
                                    listeners.get(i).https.port(),
                                    listeners.get(i).resp.port()));
        }
        save();
    }

    private void refreshHttps(int index, boolean wanted) {
        refresh(
                index,
                listeners.get(index).https,
                wanted,
                owner -> "HTTPS for " + owner.name() + ". Admin credentials: "
                        + AdminCredentials.directory(config.stateDirectory(), owner));
    }

    private void refreshResp(int index, boolean wanted) {
        refresh(index, listeners.get(index).resp, wanted, owner -> "Redis clients for " + owner.name() + ".");
    }

    private void refresh(
            int index, ExposedService.OnDemand port, boolean wanted, Function<ClusterName, String> purpose) {
        if (!wanted) {
            port.close();
        } else if (port.port() == 0) {
            port.open(report);
            report.accept("Port " + port.port() + " now serves "
                    + purpose.apply(Objects.requireNonNull(pairs.get(index).owner())));
        }
    }

    private void assign(ClusterName name, boolean linked) {
        int index = IntStream.range(0, pairs.size())
                .filter(i -> pairs.get(i).owner() == null)
                .findFirst()
                .orElse(pairs.size());
        if (index == pairs.size()) {
            add(openNext(), null, false);
        }
        Pair pair = pairs.get(index).ownedBy(name, linked);
        pairs.set(index, pair);
        report.accept("Ports " + pair.http() + " and " + pair.grpc() + " now lead to " + name.name() + ".");
    }

    /** A busy port must not stop the clusters that are running. */
    private ExposedService openNext() {
        try {
            return cluster.openPorts(pairs.size());
        } catch (LocalException e) {
            report.accept("Using free ports instead: " + e.getMessage());
            return cluster.openFreePorts();
        }
    }

    private void add(ExposedService listener, @Nullable ClusterName owner, boolean reserved) {
        listeners.add(listener);
        pairs.add(new Pair(owner, reserved, listener.httpPort(), listener.grpcPort(), 0, 0));
    }

    private void save() {
        if (!pairs.equals(saved)) {
            PortTable.write(config.stateDirectory(), pairs);
            saved = List.copyOf(pairs);
        }
    }

    private Optional<ObjectNode> clientService(ClusterName name) {
        return Stream.of(name.name() + "-leader", name.name())
                .flatMap(service -> cluster.resources().find(BuiltInKinds.SERVICE, name.namespace(), service).stream())
                .filter(service -> Json.text(service, "metadata", "labels", "kvcluster.io/cluster")
                        .equals(name.name()))
                .findFirst();
    }

    private List<ObjectNode> kvClusters() {
        return cluster.resources().list(cluster.kvClusterKind(), "");
    }

    private static boolean authenticatesClients(ObjectNode object) {
        return Set.of("Permissive", "Required").contains(Json.text(object, "status", "security", "clientAuth"));
    }

    private static boolean isLinked(ObjectNode object) {
        return object.path("spec").has("link");
    }
}
