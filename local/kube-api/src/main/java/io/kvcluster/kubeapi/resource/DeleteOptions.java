package io.kvcluster.kubeapi.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.json.Json;
import java.util.OptionalLong;

/**
 * Options of a delete request. An empty string means that the option is not set.
 *
 * @param graceSeconds termination grace period of a pod; ignored for other kinds
 * @param uid precondition on the object's UID
 * @param resourceVersion precondition on the object's resource version
 */
public record DeleteOptions(
        boolean dryRun, OptionalLong graceSeconds, Propagation propagation, String uid, String resourceVersion) {
    /** Deletion propagation policy for dependent objects. */
    public enum Propagation {
        BACKGROUND,
        FOREGROUND,
        ORPHAN
    }

    public static final DeleteOptions DEFAULT =
            new DeleteOptions(false, OptionalLong.empty(), Propagation.BACKGROUND, "", "");

    /** Deletes the object with this UID without a grace period, as a kubelet does after a pod has terminated. */
    public static DeleteOptions immediate(String uid) {
        return new DeleteOptions(false, OptionalLong.of(0), Propagation.BACKGROUND, uid, "");
    }

    /** Deletes the object with this UID, with its default grace period. */
    public static DeleteOptions ifUid(String uid) {
        return new DeleteOptions(false, OptionalLong.empty(), Propagation.BACKGROUND, uid, "");
    }

    /** Reads the body of a DELETE request. */
    public static DeleteOptions of(JsonNode body) {
        JsonNode grace = body.path("gracePeriodSeconds");
        Propagation propagation = switch (Json.text(body, "propagationPolicy")) {
            case "Orphan" -> Propagation.ORPHAN;
            case "Foreground" -> Propagation.FOREGROUND;
            default -> body.path("orphanDependents").asBoolean(false) ? Propagation.ORPHAN : Propagation.BACKGROUND;
        };
        return new DeleteOptions(
                body.path("dryRun").path(0).asText("").equals("All"),
                grace.isIntegralNumber() ? OptionalLong.of(grace.longValue()) : OptionalLong.empty(),
                propagation,
                Json.text(body, "preconditions", "uid"),
                Json.text(body, "preconditions", "resourceVersion"));
    }
}
