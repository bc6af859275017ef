package io.kvcluster.operator.security;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.kvcluster.operator.resources.ClusterKey;
import java.util.Map;
import java.util.Optional;

/** The API calls of this package. It needs no permission to list, watch or delete Secrets. */
interface ObjectStore {
    enum Kind {
        SECRET,
        CONFIG_MAP
    }

    /** A Secret or a ConfigMap, with decoded data. */
    record Item(Kind kind, ObjectMeta metadata, Map<String, String> data) {
        @Override
        public String toString() {
            return EnumText.of(kind) + "/" + metadata.getName();
        }
    }

    /** A failed call. It has no cause, and its message never quotes the request or the response. */
    final class Failure extends Exception {
        private static final long serialVersionUID = 1;

        private final int code;

        /** @param code the HTTP status, or 0 without a response */
        Failure(int code, String message) {
            super(message);
            this.code = code;
        }

        /** Returns whether RBAC, a quota or admission control refused the call, so that a retry would not help. */
        boolean isRefusal() {
            return code == 400 || code == 403 || code == 422;
        }

        String text() {
            return String.valueOf(getMessage());
        }
    }

    Optional<Item> get(Kind kind, String namespace, String name) throws Failure;

    /** Creates the object if it has no resourceVersion, and otherwise updates that version. Returns the new metadata. */
    ObjectMeta put(Item item) throws Failure;

    /** Removes the annotation kvcluster.io/renew, unless its value has changed. */
    void removeRenewalRequest(ClusterKey cluster, String value) throws Failure;

    void annotatePod(String namespace, String pod, String annotation, String value) throws Failure;
}
