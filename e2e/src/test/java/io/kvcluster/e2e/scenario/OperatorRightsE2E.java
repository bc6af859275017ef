package io.kvcluster.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.result.Results;
import io.kvcluster.e2e.testbed.Ability;
import io.kvcluster.e2e.testbed.Scenario;
import io.kvcluster.e2e.testbed.Settings;
import io.kvcluster.e2e.testbed.Target;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs last, and compares the operator's requests in the API server's audit log with its RBAC permissions. */
@Scenario
@Tag(Ability.NEEDS_READ_AUDIT_LOG)
@Order(Integer.MAX_VALUE)
final class OperatorRightsE2E {
    /**
     * Permissions that are needed although no request with that verb is logged: for server-side apply, owner reference
     * admission and JOSDK's own permission check.
     */
    private static final Set<String> IMPLICIT_PERMISSIONS = Set.of(
            "create apps/statefulsets",
            "create core/serviceaccounts",
            "create core/services",
            "create networking.k8s.io/networkpolicies",
            "create policy/poddisruptionbudgets",
            "update coordination.k8s.io/leases",
            "update kvcluster.io/kvclusters/finalizers");

    private final Target target;

    OperatorRightsE2E(Target target) {
        this.target = target;
    }

    @Test
    void theOperatorNeverAskedForMoreThanTheChartGrants() {
        Cluster.shared(target);
        Path log = Settings.auditLog().orElseThrow();
        ServiceAccount account = target.client()
                .serviceAccounts()
                .inNamespace(target.namespace())
                .withName("kv-e2e-operator")
                .require();
        AuditLog audit = AuditLog.of(log, account.getMetadata().getUid());
        assertThat(audit.requests()).as("requests of the operator in %s", log).isNotEmpty();
        Set<String> unused = new TreeSet<>(granted());
        unused.removeAll(audit.allowed());
        unused.removeAll(IMPLICIT_PERMISSIONS);
        Results.of("operator-rights", target)
                .with("requests", audit.requests().size())
                .with("refused", audit.refused())
                .with("grantedButUnused", unused)
                .publish();
        assertThat(audit.refused()).isEmpty();
    }

    private Set<String> granted() {
        List<PolicyRule> rules = new ArrayList<>();
        target.client()
                .rbac()
                .roles()
                .inNamespace(target.namespace())
                .withLabel("app.kubernetes.io/instance", "kv-e2e")
                .list()
                .getItems()
                .forEach(role -> rules.addAll(role.getRules()));
        target.client()
                .rbac()
                .clusterRoles()
                .withLabel("app.kubernetes.io/instance", "kv-e2e")
                .list()
                .getItems()
                .forEach(role -> rules.addAll(role.getRules()));
        Set<String> granted = new TreeSet<>();
        for (PolicyRule rule : rules) {
            for (String group : rule.getApiGroups()) {
                for (String resource : rule.getResources()) {
                    for (String verb : rule.getVerbs()) {
                        granted.add(AuditLog.permission(group, resource, verb));
                    }
                }
            }
        }
        return granted;
    }
}
