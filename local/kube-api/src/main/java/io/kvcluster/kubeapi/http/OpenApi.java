package io.kvcluster.kubeapi.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.Catalog;
import io.kvcluster.kubeapi.kind.ResourceKind;

/**
 * Serves the part of {@code /openapi/v3} that kubectl needs: each kind's schema for {@code kubectl explain}, and the
 * {@code fieldValidation} parameter of PATCH, which makes kubectl leave validation to the server. Strategic merge patch
 * is deliberately omitted from the PATCH content types, so that kubectl uses its own complete metadata for built-in
 * kinds.
 */
final class OpenApi {
    static final String V2_TYPE = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

    private OpenApi() {}

    /**
     * Returns a version 2 document in protobuf that has only its first field, {@code swagger}. kubectl downloads it for
     * a kind that version 3 lacks, and reports that kind as unknown only if the download succeeds.
     */
    static byte[] emptyV2() {
        return new byte[] {0x0a, 3, '2', '.', '0'};
    }

    static ObjectNode index(Catalog catalog) {
        ObjectNode paths = Json.object();
        paths.putObject("api/v1").put("serverRelativeURL", "/openapi/v3/api/v1");
        catalog.groups()
                .forEach(group -> catalog.versions(group).forEach(version -> {
                    String path = "apis/" + group + "/" + version;
                    paths.putObject(path).put("serverRelativeURL", "/openapi/v3/" + path);
                }));
        ObjectNode index = Json.object();
        index.set("paths", paths);
        return index;
    }

    static ObjectNode document(Catalog catalog, String group, String version) {
        ObjectNode document = Json.object().put("openapi", "3.0.0");
        document.putObject("info").put("title", "Kubernetes").put("version", "v1.33.0");
        ObjectNode paths = document.putObject("paths");
        ObjectNode schemas = document.putObject("components").putObject("schemas");
        catalog.in(group, version).forEach(kind -> describe(kind, paths, schemas));
        return document;
    }

    private static void describe(ResourceKind kind, ObjectNode paths, ObjectNode schemas) {
        ObjectNode gvk = Json.object()
                .put("group", kind.group())
                .put("version", kind.version())
                .put("kind", kind.kind());
        String root = kind.group().isEmpty() ? "/api/" : "/apis/" + kind.group() + "/";
        String collection =
                root + kind.version() + (kind.namespaced() ? "/namespaces/{namespace}/" : "/") + kind.plural();
        ObjectNode get = paths.putObject(collection).putObject("get");
        get.put("x-kubernetes-action", "list").set("x-kubernetes-group-version-kind", gvk);
        get.putObject("responses");
        ObjectNode patch = paths.putObject(collection + "/{name}").putObject("patch");
        patch.put("x-kubernetes-action", "patch").set("x-kubernetes-group-version-kind", gvk);
        patch.putArray("parameters")
                .add(queryParameter("fieldValidation"))
                .add(queryParameter("dryRun"))
                .add(queryParameter("fieldManager"));
        patch.putObject("requestBody").putObject("content").putObject("application/apply-patch+yaml");
        patch.putObject("responses");
        ObjectNode schema = kind.schema().openApi();
        schema.putArray("x-kubernetes-group-version-kind").add(gvk);
        schemas.set(
                kind.group().replace('.', '_') + "." + kind.version() + "." + kind.kind(),
                withoutValidationRules(schema));
    }

    private static ObjectNode queryParameter(String name) {
        ObjectNode parameter = Json.object().put("name", name).put("in", "query");
        parameter.putObject("schema").put("type", "string").put("uniqueItems", true);
        return parameter;
    }

    private static ObjectNode withoutValidationRules(ObjectNode schema) {
        schema.remove("x-kubernetes-validations");
        return schema;
    }
}
