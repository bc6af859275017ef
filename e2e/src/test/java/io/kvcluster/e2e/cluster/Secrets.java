package io.kvcluster.e2e.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.kvcluster.e2e.testbed.Target;
import java.util.Base64;
import java.util.Map;

/** Converts between Secrets and their files. */
public final class Secrets {
    private Secrets() {}

    public static Map<String, String> files(Secret secret) {
        return Map.copyOf(Maps.transformValues(
                secret.getData(), value -> new String(Base64.getDecoder().decode(value), UTF_8)));
    }

    /** Creates or replaces a Secret in the target's namespace, and returns it. */
    public static Secret write(Target target, String name, Map<String, String> files) {
        return target.client()
                .secrets()
                .inNamespace(target.namespace())
                .resource(new SecretBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .addToData(Maps.transformValues(
                                files, value -> Base64.getEncoder().encodeToString(value.getBytes(UTF_8))))
                        .build())
                .createOr(existing -> existing.update());
    }
}
