package io.kvcluster.kubeapi.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.resource.DeleteOptions;
import io.kvcluster.kubeapi.resource.PatchType;
import io.kvcluster.kubeapi.resource.Resources;
import io.kvcluster.kubeapi.resource.WriteResult;
import io.kvcluster.kubeapi.select.FieldSelector;
import io.kvcluster.kubeapi.select.LabelSelector;
import io.kvcluster.kubeapi.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Handles resource requests: resolves the path to a kind, namespace, name and subresource, then performs the operation.
 */
final class ResourceHandler {
    private final Resources resources;
    private final PodLogs logs;
    private final Clock clock;
    private final BooleanSupplier stopping;

    ResourceHandler(Resources resources, PodLogs logs, Clock clock, BooleanSupplier stopping) {
        this.resources = resources;
        this.logs = logs;
        this.clock = clock;
        this.stopping = stopping;
    }

    /** The target of a path. Name and subresource are empty for collections. */
    private record Target(ResourceKind kind, String namespace, String name, String subresource) {}

    /** Handles a request. {@code rest} is the path below {@code /api/v1} or {@code /apis/group/version}. */
    void handle(ApiExchange call, String group, String version, List<String> rest) throws IOException {
        Target target = target(group, version, rest);
        if (target.subresource().equals("log")) {
            log(call, target);
        } else if (target.subresource().equals("eviction")) {
            evict(call, target);
        } else if (target.name().isEmpty()) {
            collection(call, target);
        } else {
            object(call, target);
        }
    }

    private Target target(String group, String version, List<String> rest) {
        boolean inNamespace = rest.get(0).equals("namespaces")
                && rest.size() > 2
                && resources.catalog().find(group, version, rest.get(2)).isPresent();
        String namespace = inNamespace ? rest.get(1) : "";
        List<String> path = inNamespace ? rest.subList(2, rest.size()) : rest;
        ResourceKind kind =
                resources.catalog().find(group, version, path.get(0)).orElseThrow(ApiError::noSuchPath);
        String name = path.size() > 1 ? path.get(1) : "";
        String subresource = path.size() > 2 ? path.get(2) : "";
        boolean known = subresource.isEmpty()
                || subresource.equals("status") && kind.hasStatus()
                || subresource.equals("scale") && kind.scale() != null
                || List.of("log", "eviction").contains(subresource) && kind.equals(BuiltInKinds.POD);
        boolean misplaced = kind.namespaced() != inNamespace && !(kind.namespaced() && name.isEmpty());
        if (List.of("exec", "attach", "portforward").contains(subresource)) {
            throw ApiError.notImplemented("\"kubectl " + subresource
                    + "\" is not supported because pods run as local processes; connect to the pod's IP address"
                    + " directly (kubectl get pods -o wide)");
        }
        if (path.size() > 3 || !known || misplaced) {
            throw ApiError.noSuchPath();
        }
        return new Target(kind, namespace, name, subresource);
    }

    private void collection(ApiExchange call, Target target) throws IOException {
        switch (call.method()) {
            case "GET" -> {
                if (call.flag("watch")) {
                    new WatchStream(call, target.kind(), inNamespace(target, filter(call, target)), clock, stopping)
                            .run(resources);
                } else {
                    list(call, target);
                }
            }
            case "POST" -> {
                if (target.kind().namespaced() && target.namespace().isEmpty()) {
                    throw ApiError.methodNotAllowed();
                }
                respondToWrite(
                        call, resources.create(target.kind(), target.namespace(), call.object(), call.writeOptions()));
            }
            case "DELETE" -> {
                List<ObjectNode> gone = resources.deleteAll(
                        target.kind(), target.namespace(), filter(call, target), deleteOptions(call));
                call.respond(200, listOf(target.kind(), gone, ""));
            }
            default -> throw ApiError.methodNotAllowed();
        }
    }

    private static Predicate<ObjectNode> filter(ApiExchange call, Target target) {
        LabelSelector labels = LabelSelector.parse(call.parameter("labelSelector"));
        FieldSelector fields = FieldSelector.parse(
                call.parameter("fieldSelector"), target.kind().behaviour().selectableFields());
        return object -> labels.test(object) && fields.test(object);
    }

    private static Predicate<ObjectNode> inNamespace(Target target, Predicate<ObjectNode> filter) {
        String namespace = target.namespace();
        return namespace.isEmpty()
                ? filter
                : object -> Json.text(object, "metadata", "namespace").equals(namespace) && filter.test(object);
    }

    private void list(ApiExchange call, Target target) throws IOException {
        var listing = resources.list(target.kind(), target.namespace(), filter(call, target));
        String revision = Long.toString(listing.revision());
        call.respond(
                200,
                call.wantsTable()
                        ? Tables.of(
                                target.kind().behaviour().columns(),
                                listing.items(),
                                revision,
                                Tables.Include.of(call.parameter("includeObject")),
                                clock.instant())
                        : listOf(target.kind(), listing.items(), revision));
    }

    private static ObjectNode listOf(ResourceKind kind, List<ObjectNode> items, String revision) {
        ObjectNode list = Json.object().put("kind", kind.kind() + "List").put("apiVersion", kind.apiVersion());
        list.putObject("metadata").put("resourceVersion", revision);
        ArrayNode array = list.putArray("items");
        items.forEach(array::add);
        return list;
    }

    private void object(ApiExchange call, Target target) throws IOException {
        ResourceKind kind = target.kind();
        switch (call.method()) {
            case "GET" -> get(call, target);
            case "PUT" ->
                respondToWrite(
                        call,
                        resources.update(
                                kind,
                                target.namespace(),
                                target.name(),
                                target.subresource(),
                                call.object(),
                                call.writeOptions()));
            case "PATCH" -> {
                PatchType type = PatchType.of(call.contentType(), kind.custom());
                respondToWrite(
                        call,
                        resources.patch(
                                kind,
                                target.namespace(),
                                target.name(),
                                target.subresource(),
                                type,
                                call.json(),
                                call.writeOptions()));
            }
            case "DELETE" -> {
                if (!target.subresource().isEmpty()) {
                    throw ApiError.methodNotAllowed();
                }
                delete(call, target);
            }
            default -> throw ApiError.methodNotAllowed();
        }
    }

    private void get(ApiExchange call, Target target) throws IOException {
        ResourceKind kind = target.kind();
        if (target.subresource().equals("scale")) {
            call.respond(200, resources.scale(kind, target.namespace(), target.name()));
            return;
        }
        ObjectNode object = resources.get(kind, target.namespace(), target.name());
        call.respond(
                200,
                call.wantsTable()
                        ? Tables.of(
                                kind.behaviour().columns(),
                                List.of(object),
                                Json.text(object, "metadata", "resourceVersion"),
                                Tables.Include.of(call.parameter("includeObject")),
                                clock.instant())
                        : object);
    }

    private static void respondToWrite(ApiExchange call, WriteResult written) throws IOException {
        written.warnings().forEach(call::warn);
        call.respond(written.created() ? 201 : 200, written.object());
    }

    private void delete(ApiExchange call, Target target) throws IOException {
        WriteResult written = resources.delete(target.kind(), target.namespace(), target.name(), deleteOptions(call));
        if (!written.removed() || target.kind().equals(BuiltInKinds.POD)) {
            call.respond(200, written.object());
            return;
        }
        ObjectNode status =
                Json.object().put("kind", "Status").put("apiVersion", "v1").put("status", "Success");
        status.putObject("metadata");
        ObjectNode details = status.putObject("details").put("name", target.name());
        if (!target.kind().group().isEmpty()) {
            details.put("group", target.kind().group());
        }
        details.put("kind", target.kind().plural()).put("uid", Json.text(written.object(), "metadata", "uid"));
        call.respond(200, status);
    }

    private void evict(ApiExchange call, Target target) throws IOException {
        if (!call.method().equals("POST")) {
            throw ApiError.methodNotAllowed();
        }
        resources.evict(target.namespace(), target.name(), call.object(), call.writeOptions());
        ObjectNode status = Json.object().put("kind", "Status").put("apiVersion", "v1");
        status.putObject("metadata");
        call.respond(201, status.put("status", "Success").put("code", 201));
    }

    private static DeleteOptions deleteOptions(ApiExchange call) throws IOException {
        JsonNode body = call.json();
        ObjectNode options = body instanceof ObjectNode object ? object : Json.object();
        if (call.isDryRun()) {
            options.putArray("dryRun").add("All");
        }
        for (String name : List.of("gracePeriodSeconds", "propagationPolicy")) {
            String value = call.parameter(name);
            if (!value.isEmpty()) {
                options.set(
                        name,
                        value.matches("\\d{1,9}")
                                ? options.numberNode(Long.parseLong(value))
                                : options.textNode(value));
            }
        }
        return DeleteOptions.of(options);
    }

    private void log(ApiExchange call, Target target) throws IOException {
        if (!call.method().equals("GET")) {
            throw ApiError.methodNotAllowed();
        }
        ObjectNode pod = resources.get(target.kind(), target.namespace(), target.name());
        String container = call.parameter("container");
        JsonNode containers = Json.at(pod, "spec", "containers");
        boolean known = container.isEmpty();
        for (JsonNode one : containers) {
            known |= Json.text(one, "name").equals(container);
        }
        if (!known) {
            throw ApiError.badRequest("container " + container + " is not valid for pod " + target.name());
        }
        boolean previous = call.flag("previous");
        Path file = logs.file(target.namespace(), target.name(), previous)
                .filter(Files::exists)
                .orElseThrow(() -> ApiError.badRequest(
                        previous
                                ? "previous terminated container \"" + container + "\" in pod \"" + target.name()
                                        + "\" not found"
                                : "container \"" + container + "\" in pod \"" + target.name()
                                        + "\" is waiting to start: ContainerCreating"));
        String uid = Json.text(pod, "metadata", "uid");
        new LogStream(call, file, clock.instant()).run(() -> stopping.getAsBoolean() || isGone(target, uid));
    }

    private boolean isGone(Target target, String uid) {
        return resources
                .find(target.kind(), target.namespace(), target.name())
                .filter(pod -> Json.text(pod, "metadata", "uid").equals(uid))
                .isEmpty();
    }
}
