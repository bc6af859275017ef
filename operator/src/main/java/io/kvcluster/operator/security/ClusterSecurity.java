package io.kvcluster.operator.security;

import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Security;
import io.kvcluster.operator.nodeadmin.OperatorTls;
import io.kvcluster.operator.nodeadmin.Route;
import io.kvcluster.operator.observation.ResourceReader;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.ClusterKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the planner for one cluster. The state in memory can be lost at any time. Not thread-safe. */
final class ClusterSecurity {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSecurity.class);

    /** More than any plan needs besides the Secrets of rules. It ends a conflict with admission control that alters every write. */
    private static final int MAX_WRITES = 16;

    private final SecurityController.Dependencies with;
    private final ObjectCache objects;
    private final VolumeRefresh refresh;
    private Optional<OperatorTls> identity = Optional.empty();
    private boolean blocked;
    private String removedRequest = "";

    ClusterSecurity(SecurityController.Dependencies with) {
        this.with = with;
        this.objects = new ObjectCache(with.store());
        this.refresh = new VolumeRefresh(with.store());
    }

    SecurityResult reconcile(KvCluster cluster, Optional<KvClusterSpec> spec, ResourceReader resources) {
        ClusterKey key = ClusterKey.of(cluster);
        Pods pods = Pods.of(resources, with.nodes().states(key));
        Instant now = with.clock().instant();
        Supplier<Situation> current = () -> situation(cluster, spec, pods, now);
        Situation situation = current.get();
        boolean inUse = situation.hasVolume() || situation.policy().wantsVolume();
        List<SecurityEvent> events = new ArrayList<>();
        boolean stale = objects.isStale(cluster, now, blocked);
        if (inUse && !stale && objects.areTokensStale(now)) {
            objects.readTokens(cluster, new TokenSecrets(situation).names(), now);
            situation = current.get();
        }
        // No write relies on the cache, which may have missed a deletion.
        if (inUse
                && (stale
                        || SecurityPlanner.next(situation, objects.failed()).isPresent()
                        || SecurityPlanner.hasRecordedRequest(situation))) {
            objects.read(cluster, spec, now);
            objects.readTokens(cluster, new TokenSecrets(current.get()).names(), now);
            situation = write(current, events);
        }
        if (with.holdsLease().getAsBoolean()) {
            refresh.run(situation);
        }
        identity = Routes.identity(situation, identity);
        Map<String, Route> routes = Routes.of(situation, identity);
        with.nodes().route(key, routes);
        boolean canConnect = identity.isPresent()
                || routes.values().stream().allMatch(route -> route.plaintext() == Route.Plaintext.ALWAYS);
        SecurityResult result =
                SecurityResult.of(situation, inUse ? objects.obstacles() : List.of(), canConnect, events);
        blocked = !result.waits().stream().allMatch(Wait::isNonBlocking);
        return result;
    }

    private Situation write(Supplier<Situation> current, List<SecurityEvent> events) {
        Situation situation = current.get();
        for (int i = 0; i < MAX_WRITES + 2 * situation.tokens().size(); i++) {
            Optional<Write<?>> write = SecurityPlanner.next(situation, objects.failed());
            if (write.isEmpty() || !with.holdsLease().getAsBoolean()) {
                break;
            }
            if (objects.write(situation, write.get())) {
                events.addAll(write.get().events());
                if (write.get().content() instanceof NodeSecret secret
                        && !situation.lastNode().map(NodeSecret::volume).equals(Optional.of(secret.volume()))) {
                    refresh.published(secret.settings().getRevision());
                }
            }
            situation = current.get();
        }
        if (SecurityPlanner.hasRecordedRequest(situation) && with.holdsLease().getAsBoolean()) {
            removeRequest(situation);
        }
        return situation;
    }

    private void removeRequest(Situation situation) {
        try {
            with.store()
                    .removeRenewalRequest(situation.key(), situation.request().orElseThrow());
            removedRequest = String.valueOf(situation.cluster().getMetadata().getResourceVersion());
        } catch (ObjectStore.Failure e) {
            LOG.atWarn()
                    .addKeyValue("cluster", situation.key())
                    .log("the annotation {} was not removed yet: {}", Security.RENEW_ANNOTATION, e.text());
        }
    }

    private Situation situation(KvCluster cluster, Optional<KvClusterSpec> spec, Pods pods, Instant now) {
        Policy policy = Policy.of(
                cluster, spec.filter(present -> !present.paused()), pods, objects.lastNode(), with.defaults());
        Optional<Security> grants = Situation.grants(cluster, spec, objects.lastNode());
        boolean needsKeys = policy.clientAuth() != Security.ClientAuth.DISABLED
                && (grants.stream()
                                .flatMap(security -> security.access().stream())
                                .anyMatch(rule -> rule.serviceAccount() != null)
                        || objects.lastNode()
                                .filter(secret -> secret.settings().hasServiceAccounts())
                                .isPresent());
        return new Situation(
                cluster,
                spec,
                grants,
                policy,
                pods,
                objects.slot(Part.CA),
                objects.slot(Part.NODE),
                objects.slot(Part.ADMIN),
                objects.slot(Part.TRUST),
                objects.tokens(),
                objects.lastNode(),
                objects.references(),
                needsKeys ? Optional.of(with.signingKeys().get()) : Optional.empty(),
                // The informer may still deliver the version from which the annotation was removed.
                Situation.renewalRequest(cluster)
                        .filter(_ ->
                                !removedRequest.equals(cluster.getMetadata().getResourceVersion())),
                with.defaults(),
                now);
    }
}
