package io.kvcluster.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.SecurityState;
import io.kvcluster.operator.security.SecurityResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Adds status.security and the condition Secured, which affects no other condition. */
public final class SecuredCondition {
    private SecuredCondition() {}

    public static KvClusterStatus addTo(
            KvClusterStatus status, KvCluster cluster, SecurityResult security, Instant now) {
        List<Condition> conditions = new ArrayList<>(status.conditions());
        conditions.add(new Conditions(cluster.getStatus(), cluster.getMetadata().getGeneration(), now)
                .make(SecurityState.CONDITION, security.secured(), security.reason(), security.message()));
        return new KvClusterStatus(
                status.observedGeneration(),
                status.phase(),
                status.replicas(),
                status.readyReplicas(),
                status.ready(),
                status.quorums(),
                status.leader(),
                status.selector(),
                status.version(),
                status.ring(),
                status.operation(),
                status.restore(),
                status.backup(),
                status.link(),
                security.state(),
                status.members(),
                conditions,
                status.blockedBy());
    }
}
