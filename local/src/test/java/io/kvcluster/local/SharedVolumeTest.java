package io.kvcluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.PatchType;
import io.kvcluster.kubeapi.resource.Resources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the volumes that backups use: a directory outside the state directory, and a mounted Secret. */
@Tag("slow")
class SharedVolumeTest {
    private static final String CLAIM = """
            metadata: {name: shared}
            spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}, volumeName: "%s"}
            """;

    @TempDir
    Path folder;

    @TempDir
    Path outside;

    @Test
    void podsShareHostDirectoryThatOutlivesItsVolumeAndFollowOptionalSecret() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            tiny.create(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, CLAIM.formatted("host"));
            createVolume(tiny, "persistentVolumeReclaimPolicy: Delete, hostPath: {path: '" + outside + "'}");
            for (String name : List.of("a", "b")) {
                tiny.create(BuiltInKinds.POD, """
                        metadata: {name: %s}
                        spec:
                          containers:
                          - name: tiny
                            image: test/tiny:1
                            env: [{name: DATA_DIR, value: /backup}, {name: CONFIG_FILE, value: /etc/keys/key}]
                            readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 1}
                            volumeMounts: [{name: backup, mountPath: /backup}, {name: keys, mountPath: /etc/keys}]
                          volumes:
                          - {name: backup, persistentVolumeClaim: {claimName: shared}}
                          - {name: keys, secret: {secretName: keys, optional: true}}
                        """.formatted(name));
            }
            tiny.awaitReady("a", "b");
            assertThat(outside.resolve("starts")).hasContent("xx");

            assertThat(tiny.getFromPod("a", "/config")).isEqualTo("absent");
            tiny.create(BuiltInKinds.SECRET, "{metadata: {name: keys}, stringData: {key: one}}");
            TinyCluster.await().until(() -> tiny.getFromPod("a", "/config").equals("one"));
            Resources resources = tiny.cluster.resources();
            resources.patch(
                    BuiltInKinds.SECRET,
                    "default",
                    "keys",
                    "",
                    PatchType.MERGE,
                    TinyCluster.yaml("{stringData: {key: two}}"),
                    TinyCluster.AS_TEST);
            TinyCluster.await().until(() -> tiny.getFromPod("b", "/config").equals("two"));

            resources.delete(BuiltInKinds.POD, "default", "a", DeleteOptions.DEFAULT);
            resources.delete(BuiltInKinds.POD, "default", "b", DeleteOptions.DEFAULT);
            resources.delete(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "default", "shared", DeleteOptions.DEFAULT);
            TinyCluster.await()
                    .until(() ->
                            resources.list(BuiltInKinds.PERSISTENT_VOLUME, "").isEmpty());
        }
        assertThat(outside.resolve("starts")).hasContent("xx");
    }

    @Test
    void reservedVolumeIsBoundToItsClaimButNotToALaterOne() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            Resources resources = tiny.cluster.resources();
            createVolume(tiny, "claimRef: {namespace: default, name: shared}, hostPath: {path: '" + outside + "'}");
            awaitVolumePhase(resources, "Available");
            tiny.create(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, CLAIM.formatted(""));
            awaitVolumePhase(resources, "Bound");
            assertThat(resources.list(BuiltInKinds.PERSISTENT_VOLUME, "")).hasSize(1);

            resources.delete(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "default", "shared", DeleteOptions.DEFAULT);
            awaitVolumePhase(resources, "Released");
            tiny.create(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, CLAIM.formatted("host"));
            awaitUnbound(resources, "remove its spec.claimRef");
        }
    }

    @Test
    void volumeWithoutAbsoluteHostPathIsNotBound() throws Exception {
        try (TinyCluster tiny = TinyCluster.start(folder)) {
            createVolume(tiny, "hostPath: {path: backups}");
            tiny.create(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, CLAIM.formatted("host"));
            awaitUnbound(tiny.cluster.resources(), "spec.hostPath.path is 'backups'");
        }
    }

    private static void createVolume(TinyCluster tiny, String fields) throws IOException {
        tiny.cluster
                .resources()
                .create(
                        BuiltInKinds.PERSISTENT_VOLUME,
                        "",
                        TinyCluster.yaml(
                                "{metadata: {name: host}, spec: {accessModes: [ReadWriteMany], capacity: {storage: 1Gi}, "
                                        + fields + "}}"),
                        TinyCluster.AS_TEST);
    }

    private static void awaitVolumePhase(Resources resources, String phase) {
        TinyCluster.await()
                .until(() -> Json.text(resources.get(BuiltInKinds.PERSISTENT_VOLUME, "", "host"), "status", "phase")
                        .equals(phase));
    }

    private static void awaitUnbound(Resources resources, String message) {
        TinyCluster.await()
                .until(() -> resources.list(BuiltInKinds.EVENT, "default").stream()
                        .anyMatch(event -> Json.text(event, "message").contains(message)));
        assertThat(Json.text(
                        resources.get(BuiltInKinds.PERSISTENT_VOLUME_CLAIM, "default", "shared"), "status", "phase"))
                .isEqualTo("Pending");
    }
}
