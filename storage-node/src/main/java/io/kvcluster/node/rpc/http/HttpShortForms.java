package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.Answers;
import io.kvcluster.node.wire.RefusedException;
import java.util.List;

/**
 * Compatibility endpoints modelled on common tutorial key-value stores: POST /write, PUT /kv, GET /read/{key} and GET
 * /kv?key=. They run the normal operations, and add the response fields that clients of such stores expect.
 */
final class HttpShortForms {
    static final String READ_PREFIX = "/read/";

    private static final List<String> MEMBERS = List.of("key", "value", "encoding", "keyEncoding");
    private static final List<String> WRITE_PARAMETERS = HttpParameters.ofOperations();
    private static final List<String> READ_PARAMETERS = HttpParameters.ofOperations(HttpParameters.KEY_ENCODING);
    private static final List<String> FIND_PARAMETERS =
            HttpParameters.ofOperations(HttpParameters.KEY, HttpParameters.KEY_ENCODING);

    private final HttpOperations operations;

    HttpShortForms(HttpOperations operations) {
        this.operations = operations;
    }

    // --- writes

    HttpAnswer write(HttpCall call) {
        Command.Put put;
        try {
            put = put(call);
        } catch (RefusedException wrong) {
            return failed(Problem.of(wrong.refusal()));
        }
        Outcome outcome = operations.write(
                call,
                put.request(),
                attempt -> new Command.Put(put.key(), put.value(), put.contextToken(), 0, attempt));
        return switch (outcome) {
            case Outcome.Applied applied -> written(put.key(), applied);
            case Outcome.NotApplied refused -> failed(Problem.of(refused));
            case Outcome.Unknown unknown -> failed(Problem.of(unknown, true));
            case Outcome.Read _ -> failed(Problem.internal(true));
        };
    }

    private static Command.Put put(HttpCall call) {
        RequestContext context = HttpParameters.context(call, call.query().read(WRITE_PARAMETERS));
        call.refusePart();
        byte[] bytes = call.body().read(RpcLimits.BODY_BYTES, HttpBody::tooLarge);
        ObjectNode body = HttpJson.object(call.mediaType().text(bytes), MEMBERS);
        Key key = HttpParameters.keyInJson(
                "body.key", HttpJson.requiredText("body", body, "key"), HttpJson.text("body", body, "keyEncoding"));
        byte[] value = HttpKv.value("body", "body.value", body);
        byte[] token = HttpParameters.contextToken(HttpCall.CONTEXT, call.header(HttpCall.CONTEXT));
        return new Command.Put(key, value, token, 0, context);
    }

    private static HttpAnswer written(Key key, Outcome.Applied applied) {
        ObjectNode json = HttpJson.newObject();
        json.put("success", true);
        json.put("message", "stored by " + applied.service().replicas() + " replicas");
        json.put("quorum_reached", true);
        return HttpKv.applied(json, key, applied);
    }

    private static HttpAnswer failed(Problem problem) {
        ObjectNode more = HttpJson.newObject();
        more.put("success", false);
        more.put("message", problem.message());
        more.put("quorum_reached", false);
        return HttpProblems.answer(problem, more);
    }

    // --- reads

    HttpAnswer read(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(READ_PARAMETERS);
        String encoded = call.path().substring(READ_PREFIX.length());
        return get(call, query, HttpParameters.keyInUrl(encoded, false, query));
    }

    HttpAnswer find(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(FIND_PARAMETERS);
        String encoded = query.raw(HttpParameters.KEY).orElse("");
        return get(call, query, HttpParameters.keyInUrl(encoded, true, query));
    }

    private HttpAnswer get(HttpCall call, HttpQuery.Parameters query, Key key) {
        call.body().refuseAny("GET");
        Command get = new Command.Get(key, HttpParameters.context(call, query));
        return switch (operations.run(get, call.memory())) {
            case Outcome.Read read ->
                Answers.shown(read)
                        .map(shown -> operations.answer(
                                HttpOperations.bytes(read), () -> HttpKv.value(found(true), key, read, shown)))
                        .orElseGet(() -> HttpKv.notFound(found(false), key, read));
            case Outcome.NotApplied refused -> HttpProblems.answer(Problem.of(refused));
            case Outcome.Unknown unknown -> HttpProblems.answer(Problem.of(unknown, false));
            case Outcome.Applied _ -> HttpProblems.answer(Problem.internal(false));
        };
    }

    private static ObjectNode found(boolean found) {
        return HttpJson.newObject().put("found", found);
    }
}
