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
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.Answers;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.RequestRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Handles /batch. The operations are independent, and each has its own result. */
final class HttpBatch {
    private static final List<String> PARAMETERS = HttpParameters.ofOperations();
    private static final List<String> MEMBERS = List.of("operations");
    private static final List<String> PUT_MEMBERS =
            List.of("type", "key", "keyEncoding", "value", "encoding", "context", "ttl", HttpCondition.MEMBER);
    private static final List<String> DELETE_MEMBERS =
            List.of("type", "key", "keyEncoding", "context", HttpCondition.MEMBER);
    private static final List<String> GET_MEMBERS = List.of("type", "key", "keyEncoding");

    private final HttpOperations operations;
    private final DeleteWarning deleteWarning;

    HttpBatch(HttpOperations operations, DeleteWarning deleteWarning) {
        this.deleteWarning = deleteWarning;
        this.operations = operations;
    }

    HttpAnswer post(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(PARAMETERS);
        HttpCondition.refuseOfBatch(call);
        RequestContext context = HttpParameters.context(call, query);
        call.refusePart();
        byte[] body = call.body().read(RpcLimits.BODY_BYTES, HttpBody::tooLarge);
        ArrayNode given = operations(HttpJson.object(call.mediaType().text(body), MEMBERS));
        RequestRules.batchOperations(given.size());
        List<Command> commands = new ArrayList<>(given.size());
        for (int i = 0; i < given.size(); i++) {
            commands.add(command("operations[" + i + "]", given.get(i), context));
        }
        RequestRules.batchBytes(commands.stream().mapToLong(HttpBatch::size).sum());
        List<Outcome> outcomes = operations.run(commands, call.memory());
        long read = outcomes.stream()
                .mapToLong(outcome -> outcome instanceof Outcome.Read some ? HttpOperations.bytes(some) : 0)
                .sum();
        return operations.answer(read, () -> answer(commands, outcomes));
    }

    private static ArrayNode operations(ObjectNode body) {
        if (body.get("operations") instanceof ArrayNode array) {
            return array;
        }
        throw HttpJson.invalid("body.operations", "", "an array", "body.operations is missing or is not an array");
    }

    private static Command command(String at, JsonNode node, RequestContext context) {
        ObjectNode any = HttpJson.object(at, node, PUT_MEMBERS);
        String type = HttpJson.requiredText(at, any, "type");
        return switch (type.toUpperCase(Locale.ROOT)) {
            case "GET" -> {
                ObjectNode get = HttpJson.object(at, node, GET_MEMBERS);
                yield new Command.Get(key(at, get), context);
            }
            case "PUT" -> {
                byte[] value = HttpKv.value(at, at + ".value", any);
                long ttl = HttpParameters.ttlMillis(at + ".ttl", HttpJson.text(at, any, "ttl"));
                RequestContext its = context.under(HttpCondition.of(at, any));
                yield new Command.Put(key(at, any), value, contextToken(at, any), ttl, its);
            }
            case "DELETE" -> {
                ObjectNode delete = HttpJson.object(at, node, DELETE_MEMBERS);
                RequestContext its = context.under(HttpCondition.of(at, delete));
                yield new Command.Delete(key(at, delete), contextToken(at, delete), its);
            }
            default ->
                throw new InvalidRequest(
                                Reason.INVALID_OPERATION,
                                at + ".type",
                                type,
                                "PUT, DELETE, GET",
                                at + ".type '" + InvalidRequest.shorten(type)
                                        + "' is not supported; it must be PUT, DELETE or GET")
                        .refused();
        };
    }

    private static Key key(String at, ObjectNode operation) {
        return HttpParameters.keyInJson(
                at + ".key", HttpJson.requiredText(at, operation, "key"), HttpJson.text(at, operation, "keyEncoding"));
    }

    private static byte[] contextToken(String at, ObjectNode operation) {
        return HttpParameters.contextToken(at + ".context", HttpJson.text(at, operation, "context"));
    }

    private static long size(Command command) {
        return command.key().bytes().length
                + switch (command) {
                    case Command.Get _ -> 0L;
                    case Command.Put put -> (long) put.value().length + put.contextToken().length;
                    case Command.Delete delete -> (long) delete.contextToken().length;
                };
    }

    /** Returns 200 if every operation succeeded, otherwise 207. Each result has its own status. */
    private HttpAnswer answer(List<Command> commands, List<Outcome> outcomes) {
        ObjectNode json = HttpJson.newObject();
        json.put("transaction", false);
        ArrayNode results = json.putArray("results");
        boolean allDone = true;
        for (int i = 0; i < commands.size(); i++) {
            allDone &= result(commands.get(i), outcomes.get(i), results.addObject());
        }
        return HttpAnswer.json(allDone ? 200 : 207, HttpJson.write(json));
    }

    /** Writes one result, and returns true if the operation succeeded. */
    private boolean result(Command command, Outcome outcome, ObjectNode json) {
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
            HttpResults.read(read, Answers.shown(read).orElseThrow(), json);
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
                yield Answers.shown(read).isPresent()
                        ? Optional.empty()
                        : Optional.of(Problem.notFound(read, Long.MAX_VALUE));
            }
            case Outcome.NotApplied refused -> Optional.of(Problem.of(refused));
            case Outcome.Unknown unknown -> Optional.of(Problem.of(unknown, write));
        };
    }

    private static String type(Command command) {
        return switch (command) {
            case Command.Get _ -> "GET";
            case Command.Put _ -> "PUT";
            case Command.Delete _ -> "DELETE";
        };
    }
}
