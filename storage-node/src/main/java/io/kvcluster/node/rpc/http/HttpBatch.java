package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.RequestRules;
import io.kvcluster.node.wire.ResponseCodec;
import io.kvcluster.node.wire.TxnRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Handles /batch. The operations are independent, and each has its own result. */
final class HttpBatch {
    private static final List<String> PARAMETERS = HttpParameters.withWriteParameters();
    private static final List<String> FIELDS = List.of("operations");
    private static final List<String> PUT_FIELDS =
            List.of("type", "key", "keyEncoding", "value", "encoding", "context", "ttl", HttpCondition.JSON_FIELD);
    private static final List<String> DELETE_FIELDS =
            List.of("type", "key", "keyEncoding", "context", HttpCondition.JSON_FIELD);
    private static final List<String> GET_FIELDS = List.of("type", "key", "keyEncoding");

    private final HttpOperations operations;
    private final DeleteWarning deleteWarning;

    HttpBatch(HttpOperations operations, DeleteWarning deleteWarning) {
        this.deleteWarning = deleteWarning;
        this.operations = operations;
    }

    HttpReply post(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(PARAMETERS);
        HttpCondition.rejectConditionalHeaders(
                call, "each operation of a batch has its own " + HttpCondition.JSON_FIELD);
        RequestContext readContext = HttpParameters.context(call, query);
        RequestContext writeContext = HttpParameters.writeContext(call, query);
        HttpIdempotency.reject(call);
        call.rejectContentRange();
        byte[] body = call.body().read(RpcLimits.BODY_BYTES, HttpBody::tooLarge);
        ArrayNode given = operations(HttpJson.object(call.mediaType().text(body), FIELDS));
        RequestRules.batchOperations(given.size());
        call.body().reserveOperations(given.size());
        List<Command> commands = new ArrayList<>(given.size());
        for (int i = 0; i < given.size(); i++) {
            commands.add(command("operations[" + i + "]", given.get(i), readContext, writeContext));
        }
        RequestRules.batchBytes(commands.stream().mapToLong(HttpBatch::size).sum());
        List<Outcome> outcomes = operations.run(commands, call.results());
        long read = outcomes.stream()
                .mapToLong(outcome -> outcome instanceof Outcome.Read some ? HttpResults.jsonBytes(some) : 0)
                .sum();
        return operations
                .buildResponse(read, () -> buildResponse(commands, outcomes))
                .orElseGet(() -> HttpProblems.toResponse(ResponseMemory.full(true)));
    }

    static ArrayNode operations(ObjectNode body) {
        if (body.get("operations") instanceof ArrayNode array) {
            return array;
        }
        throw TxnRules.invalid(
                Reason.INVALID_BODY, "body.operations", HttpJson.kind(body.path("operations")), "an array");
    }

    private static Command command(
            String jsonPath, JsonNode node, RequestContext readContext, RequestContext writeContext) {
        ObjectNode any = HttpJson.object(jsonPath, node, PUT_FIELDS);
        String type = HttpJson.requiredText(jsonPath, any, "type");
        return switch (type.toUpperCase(Locale.ROOT)) {
            case "GET" -> {
                ObjectNode get = HttpJson.object(jsonPath, node, GET_FIELDS);
                yield new Command.Get(key(jsonPath, get), readContext);
            }
            case "PUT" -> {
                byte[] value = HttpKv.value(jsonPath, jsonPath + ".value", any);
                long ttl = HttpParameters.ttlMillis(jsonPath + ".ttl", HttpJson.text(jsonPath, any, "ttl"));
                RequestContext operationContext = writeContext.withCondition(HttpCondition.of(jsonPath, any));
                yield new Command.Put(key(jsonPath, any), value, contextToken(jsonPath, any), ttl, operationContext);
            }
            case "DELETE" -> {
                ObjectNode delete = HttpJson.object(jsonPath, node, DELETE_FIELDS);
                RequestContext operationContext = writeContext.withCondition(HttpCondition.of(jsonPath, delete));
                yield new Command.Delete(key(jsonPath, delete), contextToken(jsonPath, delete), operationContext);
            }
            default ->
                throw new InvalidRequest(
                                Reason.INVALID_OPERATION,
                                jsonPath + ".type",
                                type,
                                "PUT, DELETE, GET",
                                jsonPath + ".type '" + InvalidRequest.shorten(type)
                                        + "' is not supported; it must be PUT, DELETE or GET")
                        .toException();
        };
    }

    static Key key(String jsonPath, ObjectNode operation) {
        return HttpParameters.keyInJson(
                jsonPath + ".key",
                HttpJson.requiredText(jsonPath, operation, "key"),
                HttpJson.text(jsonPath, operation, "keyEncoding"));
    }

    private static byte[] contextToken(String jsonPath, ObjectNode operation) {
        return HttpParameters.contextToken(jsonPath + ".context", HttpJson.text(jsonPath, operation, "context"));
    }

    private static long size(Command command) {
        return command.key().bytes().length
                + switch (command) {
                    case Command.Get _, Command.Txn _ -> 0L;
                    case Command.Put put -> (long) put.value().length + put.contextToken().length;
                    case Command.Delete delete -> (long) delete.contextToken().length;
                };
    }

    /** Returns 200 if every operation succeeded, otherwise 207. Each result has its own status. */
    private HttpReply buildResponse(List<Command> commands, List<Outcome> outcomes) {
        ObjectNode json = HttpJson.newObject();
        json.put("transaction", false);
        ArrayNode results = json.putArray("results");
        boolean allDone = true;
        for (int i = 0; i < commands.size(); i++) {
            allDone &= writeResult(commands.get(i), outcomes.get(i), results.addObject());
        }
        return HttpReply.json(allDone ? 200 : 207, HttpJson.write(json));
    }

    /** Writes one result, and returns true if the operation succeeded. */
    private boolean writeResult(Command command, Outcome outcome, ObjectNode json) {
        json.put("type", type(command));
        HttpResults.key(command.key(), json);
        Optional<Problem> problem = problem(command, outcome);
        if (problem.isPresent()) {
            json.put("status", problem.get().httpStatus());
            HttpProblems.write(problem.get(), json);
            return false;
        }
        json.put("status", 200);
        if (outcome instanceof Outcome.Applied applied) {
            HttpResults.written(applied, json);
            if (command instanceof Command.Delete delete) {
                deleteWarning.addTo(json, delete.contextToken());
            }
        } else if (outcome instanceof Outcome.Read read) {
            HttpResults.read(read, ResponseCodec.newestLiveVersion(read).orElseThrow(), json);
        }
        return true;
    }

    private static Optional<Problem> problem(Command command, Outcome outcome) {
        boolean write = !(command instanceof Command.Get);
        return switch (outcome) {
            case Outcome.Applied _ -> write ? Optional.empty() : Optional.of(Problem.internal(false));
            case Outcome.Read read -> {
                if (write) {
                    yield Optional.of(Problem.internal(true));
                }
                yield ResponseCodec.newestLiveVersion(read).isPresent()
                        ? Optional.empty()
                        : Optional.of(Problem.notFound(read, Long.MAX_VALUE));
            }
            case Outcome.Committed _ -> Optional.of(Problem.internal(true));
            case Outcome.NotApplied refused -> Optional.of(Problem.of(refused));
            case Outcome.Unknown unknown -> Optional.of(Problem.of(unknown, write));
        };
    }

    private static String type(Command command) {
        return switch (command) {
            case Command.Get _ -> "GET";
            case Command.Put _ -> "PUT";
            case Command.Delete _ -> "DELETE";
            case Command.Txn _ -> throw new IllegalArgumentException("a batch has no transactions");
        };
    }
}
