package io.kvcluster.node.access;

import io.kvcluster.node.security.NodeSecurity;
import io.kvcluster.proto.security.ClientAuthMode;
import io.kvcluster.proto.security.Permission;
import io.kvcluster.security.SecurityVolume;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A leader does not know the caller of a script. It runs native code for a peer only if some caller could be allowed to. */
public final class ScriptGrants {
    private ScriptGrants() {}

    /** Returns a thread-safe test of whether any identity has the permission Script under the current rules. */
    public static BooleanSupplier exist(NodeSecurity security) {
        Supplier<Optional<Boolean>> granted = security.derive(ScriptGrants::existIn);
        return () -> granted.get().orElse(false);
    }

    private static boolean existIn(SecurityVolume volume) {
        return volume.settings().getClientAuth() != ClientAuthMode.DISABLED
                && volume.settings().getAccessList().stream()
                        .anyMatch(rule -> rule.getAllowList().contains(Permission.SCRIPT));
    }
}
