package io.kvcluster.kubeapi.patch;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.zjsonpatch.JsonPatch;
import io.fabric8.zjsonpatch.JsonPatchException;
import io.kvcluster.kubeapi.error.ApiError;

/** JSON patch (RFC 6902), with the error responses of kube-apiserver. */
public final class JsonPatches {
    private static final int MAX_OPERATIONS = 10_000;

    private JsonPatches() {}

    /**
     * Returns the patched value without modifying the arguments.
     *
     * @throws ApiError 400 if the patch is malformed, 413 if it has too many operations, 422 if it cannot be applied or
     *     a {@code test} operation fails
     */
    public static JsonNode apply(JsonNode target, JsonNode patch, ApiError.Subject about) {
        if (!patch.isArray()) {
            throw ApiError.badRequest("error decoding patch: a JSON patch is a list of operations");
        }
        if (patch.size() > MAX_OPERATIONS) {
            throw ApiError.tooLarge(
                    "The allowed maximum operations in a JSON patch is " + MAX_OPERATIONS + ", got " + patch.size());
        }
        try {
            return JsonPatch.apply(patch, target.deepCopy());
        } catch (JsonPatchException e) {
            throw ApiError.unprocessable(about, String.valueOf(e.getMessage()));
        }
    }
}
