package io.kvcluster.operator.security;

import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Link;
import io.kvcluster.crd.Security;
import io.kvcluster.operator.observation.SpecRules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rejects a spec that would leave data unprotected because it omits a field. The verdict depends on the cluster's state. */
final class OpenAccess {
    private OpenAccess() {}

    static List<String> violations(KvCluster cluster, KvClusterSpec spec, Policy policy, SecurityDefaults defaults) {
        List<String> problems = new ArrayList<>();
        Security security = spec.security();
        if (!security.access().isEmpty()
                && security.clientAuth() == null
                && policy.clientAuth() == Security.ClientAuth.DISABLED) {
            problems.add(
                    "spec.security.clientAuth must be set together with spec.security.access, because this cluster does not authenticate clients; use Required to enforce the rules, or Permissive to try them");
        }
        if (lacksCredentials(spec.link())
                && defaults.clientAuth() != Security.ClientAuth.DISABLED
                && !hadPlaintextLink(cluster)) {
            problems.add(
                    "spec.link.credentialsSecret is not set, so the link would send all keys in plaintext; name a Secret with credentials for the other cluster"
                            + (policy.clientAuth() == Security.ClientAuth.REQUIRED
                                    ? ""
                                    : ", or set spec.link.allowPlaintext to true"));
        }
        return problems;
    }

    private static boolean lacksCredentials(@Nullable Link link) {
        return link != null && link.credentialsSecret() == null && !Boolean.TRUE.equals(link.allowPlaintext());
    }

    /** An existing link keeps working. kubectl replace removes the last valid spec, but not the status. */
    private static boolean hadPlaintextLink(KvCluster cluster) {
        return SpecRules.lastValid(cluster)
                .map(last -> lacksCredentials(last.link()))
                .orElseGet(
                        () -> cluster.getStatus() != null && cluster.getStatus().link() != null);
    }
}
