package io.kvcluster.kubeapi.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.table.Age;
import io.kvcluster.kubeapi.table.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/** Table columns of built-in kinds, matching those of kube-apiserver. */
final class Columns {
    private Columns() {}

    static List<Column> nodes() {
        return List.of(
                Column.NAME,
                Column.text("Status", node -> {
                    for (JsonNode condition : Json.at(node, "status", "conditions")) {
                        if (Json.text(condition, "type").equals("Ready")) {
                            return Json.text(condition, "status").equals("True") ? "Ready" : "NotReady";
                        }
                    }
                    return "Unknown";
                }),
                Column.text("Roles", node -> "<none>"),
                Column.AGE,
                Column.field("Version", "status", "nodeInfo", "kubeletVersion"),
                Column.wide(
                        "Internal-IP",
                        node -> Json.text(Json.at(node, "status", "addresses").path(0), "address")),
                Column.wide("External-IP", node -> "<none>"),
                Column.wideField("OS-Image", "status", "nodeInfo", "osImage"),
                Column.wideField("Kernel-Version", "status", "nodeInfo", "kernelVersion"),
                Column.wideField("Container-Runtime", "status", "nodeInfo", "containerRuntimeVersion"));
    }

    static List<Column> services() {
        return List.of(
                Column.NAME,
                Column.field("Type", "spec", "type"),
                Column.text("Cluster-IP", o -> Column.orNone(Json.text(o, "spec", "clusterIP"))),
                Column.text(
                        "External-IP",
                        o -> Json.text(o, "spec", "type").equals("LoadBalancer") ? "<pending>" : "<none>"),
                Column.text(
                        "Port(s)",
                        o -> Column.orNone(join(
                                Json.at(o, "spec", "ports"),
                                port -> Json.text(port, "port")
                                        + (port.has("nodePort") ? ":" + Json.text(port, "nodePort") : "") + "/"
                                        + Json.text(port, "protocol")))),
                Column.AGE,
                Column.wide("Selector", o -> selector(Json.at(o, "spec", "selector"))));
    }

    static Object endpoints(JsonNode object) {
        List<String> all = new ArrayList<>();
        for (JsonNode subset : object.path("subsets")) {
            for (JsonNode address : subset.path("addresses")) {
                for (JsonNode port : subset.path("ports")) {
                    all.add(Json.text(address, "ip") + ":" + Json.text(port, "port"));
                }
            }
        }
        String first = String.join(",", all.subList(0, Math.min(3, all.size())));
        return all.isEmpty() ? "<none>" : all.size() > 3 ? first + " + " + (all.size() - 3) + " more..." : first;
    }

    static List<Column> slices() {
        return List.of(
                Column.NAME,
                Column.field("AddressType", "addressType"),
                Column.text("Ports", o -> Column.orNone(join(o.path("ports"), p -> Json.text(p, "port")))),
                Column.text(
                        "Endpoints",
                        o -> Column.orNone(join(
                                o.path("endpoints"),
                                e -> e.path("addresses").path(0).asText()))),
                Column.AGE);
    }

    static Object entries(JsonNode object) {
        return object.path("data").size() + object.path("binaryData").size();
    }

    static List<Column> claims() {
        return List.of(
                Column.NAME,
                Column.field("Status", "status", "phase"),
                Column.field("Volume", "spec", "volumeName"),
                Column.field("Capacity", "status", "capacity", "storage"),
                Column.text("Access Modes", Columns::modes),
                Column.field("StorageClass", "spec", "storageClassName"),
                Column.text("VolumeAttributesClass", o -> "<unset>"),
                Column.AGE,
                Column.wideField("VolumeMode", "spec", "volumeMode"));
    }

    static List<Column> volumes() {
        return List.of(
                Column.NAME,
                Column.field("Capacity", "spec", "capacity", "storage"),
                Column.text("Access Modes", Columns::modes),
                Column.field("Reclaim Policy", "spec", "persistentVolumeReclaimPolicy"),
                Column.field("Status", "status", "phase"),
                Column.text(
                        "Claim",
                        o -> Json.text(o, "spec", "claimRef", "name").isEmpty()
                                ? ""
                                : Json.text(o, "spec", "claimRef", "namespace") + "/"
                                        + Json.text(o, "spec", "claimRef", "name")),
                Column.field("StorageClass", "spec", "storageClassName"),
                Column.field("Reason", "status", "reason"),
                Column.AGE);
    }

    private static Object modes(JsonNode object) {
        return join(Json.at(object, "spec", "accessModes"), mode -> switch (mode.asText()) {
            case "ReadWriteOnce" -> "RWO";
            case "ReadOnlyMany" -> "ROX";
            case "ReadWriteMany" -> "RWX";
            default -> "RWOP";
        });
    }

    static List<Column> events() {
        return List.of(
                Column.timed("Last Seen", (o, now) -> Age.since(lastSeen(o), now)),
                Column.field("Type", "type"),
                Column.field("Reason", "reason"),
                Column.text(
                        "Object",
                        o -> Json.text(o, "involvedObject", "kind").toLowerCase(Locale.ROOT) + "/"
                                + Json.text(o, "involvedObject", "name")),
                Column.wide(
                        "Source",
                        o -> Json.text(o, "source", "component").isEmpty()
                                ? Json.text(o, "reportingComponent")
                                : Json.text(o, "source", "component")),
                Column.text("Message", o -> Json.text(o, "message").strip()),
                Column.wide("Count", o -> Json.text(o, "count").isEmpty() ? "1" : Json.text(o, "count")),
                new Column("Name", "string", "name", "", 1, (o, now) -> Json.text(o, "metadata", "name")));
    }

    private static String lastSeen(JsonNode event) {
        for (String field : List.of("lastTimestamp", "eventTime", "firstTimestamp")) {
            if (!Json.text(event, field).isEmpty()) {
                return Json.text(event, field);
            }
        }
        return Json.text(event, "metadata", "creationTimestamp");
    }

    static List<Column> statefulSets() {
        return List.of(
                Column.NAME,
                Column.text(
                        "Ready",
                        o -> Json.at(o, "status", "readyReplicas").asInt(0) + "/"
                                + Json.at(o, "spec", "replicas").asInt(0)),
                Column.AGE,
                Column.wide("Containers", o -> join(containers(o), c -> Json.text(c, "name"))),
                Column.wide("Images", o -> join(containers(o), c -> Json.text(c, "image"))));
    }

    private static JsonNode containers(JsonNode set) {
        return Json.at(set, "spec", "template", "spec", "containers");
    }

    static List<Column> budgets() {
        return List.of(
                Column.NAME,
                Column.text("Min Available", o -> orNa(Json.text(o, "spec", "minAvailable"))),
                Column.text("Max Unavailable", o -> orNa(Json.text(o, "spec", "maxUnavailable"))),
                Column.text(
                        "Allowed Disruptions",
                        o -> Json.at(o, "status", "disruptionsAllowed").asInt(0)),
                Column.AGE);
    }

    private static String orNa(String text) {
        return text.isEmpty() ? "N/A" : text;
    }

    static String selector(JsonNode labels) {
        String all = labels.properties().stream()
                .map(l -> l.getKey() + "=" + l.getValue().asText())
                .collect(Collectors.joining(","));
        return Column.orNone(all);
    }

    private static String join(JsonNode list, Function<JsonNode, String> text) {
        return StreamSupport.stream(list.spliterator(), false).map(text).collect(Collectors.joining(","));
    }
}
