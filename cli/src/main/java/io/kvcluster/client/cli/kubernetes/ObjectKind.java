package io.kvcluster.client.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.common.Output;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The kinds of Kubernetes objects that the commands read or create. */
public enum ObjectKind {
    CLUSTER("kvcluster.io/v1beta1", "KvCluster"),
    BACKUP("kvcluster.io/v1beta1", "KvBackup"),
    NAMESPACE("v1", "Namespace"),
    POD("v1", "Pod"),
    VOLUME("v1", "PersistentVolume"),
    CLAIM("v1", "PersistentVolumeClaim"),
    SECRET("v1", "Secret"),
    CONFIG_MAP("v1", "ConfigMap");

    private final String apiVersion;
    private final String kind;

    ObjectKind(String apiVersion, String kind) {
        this.apiVersion = apiVersion;
        this.kind = kind;
    }

    public static Optional<ObjectKind> of(JsonNode object) {
        return Arrays.stream(values())
                .filter(each -> each.kind.equals(object.path("kind").asText())
                        && each.apiVersion.equals(object.path("apiVersion").asText()))
                .findFirst();
    }

    public static String nameOf(JsonNode object) {
        return object.at("/metadata/name").asText();
    }

    public ObjectNode newObject(String name) {
        ObjectNode object = Output.object().put("apiVersion", apiVersion).put("kind", kind);
        object.putObject("metadata").put("name", name);
        return object;
    }

    /** Returns the resource name for kubectl, qualified by its group. */
    String resource() {
        return isCore() ? plural() : plural() + "." + apiVersion.substring(0, apiVersion.indexOf('/'));
    }

    /** Returns the URL path of the collection. */
    String path(String namespace) {
        return (isCore() ? "/api/" : "/apis/") + apiVersion
                + (this == VOLUME || this == NAMESPACE ? "" : "/namespaces/" + namespace) + "/" + plural();
    }

    private boolean isCore() {
        return !apiVersion.contains("/");
    }

    private String plural() {
        return kind.toLowerCase(Locale.ROOT) + "s";
    }

    @Override
    public String toString() {
        return kind;
    }
}
