package io.kvcluster.operator.status;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.SecurityState;
import io.kvcluster.operator.moves.MoveProgress;
import io.kvcluster.operator.observation.Observation;
import io.kvcluster.operator.observation.Wait;
import io.kvcluster.operator.resources.SecuritySetup;
import io.kvcluster.operator.security.SecurityResult;
import java.util.List;
import java.util.Map;

/** Calculates the status of a cluster for tests that run neither the security nor the backup controller. */
public final class Statuses {
    public static final SecurityResult SECURED = new SecurityResult(
            SecuritySetup.NONE,
            Serialization.unmarshal("{}", SecurityState.class),
            null,
            true,
            "Secured",
            "all traffic is protected",
            List.of(),
            List.of(),
            Map.of(),
            Map.of(),
            false);

    private Statuses() {}

    public static KvClusterStatus of(
            Observation observation, List<Wait> waits, boolean working, MoveProgress progress) {
        KvClusterStatus before = observation.cluster().getStatus();
        return StatusCalculator.of(
                observation, waits, working, progress, SECURED, before == null ? null : before.backup());
    }
}
