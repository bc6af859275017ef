package io.kvcluster.operator.status;

import com.google.common.base.CaseFormat;
import io.kvcluster.crd.Access;
import io.kvcluster.crd.Consistency;
import io.kvcluster.crd.Durability;
import io.kvcluster.crd.KvClusterSpec;
import io.kvcluster.crd.Resp;
import io.kvcluster.crd.UnsafeSetting;
import io.kvcluster.operator.resources.SecuritySetup;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Lists the settings that give up a guarantee of the defaults. The API server stores defaults in the spec, so a value
 * that a user chose cannot be told from the default of the release that created the cluster. Both are listed.
 */
final class UnsafeSettings {
    private final KvClusterSpec spec;
    private final List<UnsafeSetting> found = new ArrayList<>();

    private UnsafeSettings(KvClusterSpec spec) {
        this.spec = spec;
    }

    static List<UnsafeSetting> of(KvClusterSpec spec, SecuritySetup security) {
        UnsafeSettings settings = new UnsafeSettings(spec);
        settings.access(security);
        settings.writes();
        if (spec.resp() != null) {
            settings.redis(spec.resp());
        }
        return settings.found;
    }

    private void access(SecuritySetup security) {
        boolean open = !security.requiresClientAuth();
        add(
                open,
                "spec.security.clientAuth",
                security.annotations().getOrDefault(SecuritySetup.CLIENT_AUTH, "Disabled")
                        + ": any client that reaches a pod can read and delete all keys",
                "set it to Permissive, give each client credentials, and then set it to Required");
        add(
                open && "Disabled".equals(security.annotations().get(SecuritySetup.PEER_TLS)),
                "spec.security.peerTls",
                "Disabled: traffic between nodes is not encrypted or authenticated",
                "set it to Required");
        add(
                open && spec.service() != null && spec.service().exposesCluster(),
                "spec.service.type",
                "the type exposes a cluster without authentication to clients outside Kubernetes",
                "set it to ClusterIP, or set spec.security.clientAuth to Required");
        add(
                spec.security().acceptsPlaintextTokens(),
                "spec.security.allowPlaintextTokens",
                "true: tokens and values can be read on the network, unless a service mesh encrypts it",
                "give each client the CA, and then remove the field");
        List<Access> rules = spec.security().access();
        List<Integer> unscoped = IntStream.range(0, rules.size())
                .filter(index -> rules.get(index).lacksScope())
                .boxed()
                .toList();
        add(
                !unscoped.isEmpty(),
                "spec.security.access",
                "the rules at the indexes " + unscoped
                        + " have neither prefixes nor allKeys: an identity that had access to all keys keeps it",
                "add prefixes or allKeys: true to each");
        add(
                open && spec.link() != null && spec.link().credentialsSecret() == null,
                "spec.link.credentialsSecret",
                "not set: the link sends all keys in plaintext, and does not verify the other cluster",
                "name a Secret with credentials for the other cluster");
    }

    private void writes() {
        add(
                EnumSet.of(Consistency.LOCAL, Consistency.ONE, Consistency.EVENTUAL)
                        .contains(spec.defaultLevel()),
                "spec.defaultConsistency",
                CaseFormat.UPPER_UNDERSCORE.to(
                                CaseFormat.UPPER_CAMEL, spec.defaultLevel().name())
                        + (spec.defaultConsistency() == null ? ", because of spec.quorums" : "")
                        + (spec.ledByOne()
                                ? ": a read can miss an acknowledged write"
                                : ": an acknowledged write can lose to an earlier one"),
                "set it to Quorum");
        add(
                spec.durability() == Durability.PERIODIC,
                "spec.durability",
                "Periodic: acknowledged writes are lost if their machines crash together",
                "set it to Fsync, and remove spec.fsyncIntervalMillis");
    }

    private void redis(Resp resp) {
        add(
                resp.pipelineOrder() == Resp.PipelineOrder.PER_KEY,
                "spec.resp.pipelineOrder",
                "PerKey: pipelined commands on different keys can take effect out of order",
                "set it to Strict");
        add(
                resp.splitLargeTransactions(),
                "spec.resp.splitLargeTransactions",
                "true: a large EXEC, MSET or DEL is not atomic",
                "set it to false");
        add(
                resp.scripts(),
                "spec.resp.scripts",
                "true: every client can run Lua scripts in the nodes' native code",
                "grant the permission Script to trusted identities, and then set it to false");
    }

    private void add(boolean applies, String field, String risk, String remedy) {
        if (applies) {
            found.add(new UnsafeSetting(field, risk, remedy));
        }
    }
}
