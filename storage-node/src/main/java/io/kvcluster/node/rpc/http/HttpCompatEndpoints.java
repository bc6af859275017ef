package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.InvalidRequestException;
import io.kvcluster.node.wire.ResponseCodec;
import java.util.List;

/**
 * Compatibility endpoints modelled on common tutorial key-value stores: POST /write, PUT /kv, GET /read/{key} and GET
 * /kv?key=. They run the normal operations, and add the response fields that clients of such stores expect.
 */
final class HttpCompatEndpoints {
    static final String READ_PREFIX = "/read/";

    private static final List<String> FIELDS = List.of("key", "value", "encoding", "keyEncoding");
    private static final List<String> WRITE_PARAMETERS = HttpParameters.withWriteParameters();
    private static final List<String> READ_PARAMETERS =
            HttpParameters.withCommonParameters(HttpParameters.KEY_ENCODING);
    private static final List<String> FIND_PARAMETERS =
            HttpParameters.withCommonParameters(HttpParameters.KEY, HttpParameters.KEY_ENCODING);

    private final HttpOperations operations;

    HttpCompatEndpoints(HttpOperations operations) {
        this.operations = operations;
    }

    // --- writes

    HttpReply write(HttpCall call) {
        Command.Put put;
        try {
            put = put(call);
        } catch (InvalidRequestException wrong) {
            return failed(Problem.of(wrong.error()));
        }
        Outcome outcome = operations.write(
                call,
                put.request(),
                attempt -> new Command.Put(put.key(), put.value(), put.contextToken(), 0, attempt));
        return switch (outcome) {
            case Outcome.Applied applied -> written(put.key(), applied);
            case Outcome.NotApplied refused -> failed(Problem.of(refused));
            case Outcome.Unknown unknown -> failed(Problem.of(unknown, true));
            case Outcome.Read _, Outcome.Committed _ -> failed(Problem.internal(true));
        };
    }

    private static Command.Put put(HttpCall call) {
        RequestContext context = HttpParameters.writeContext(call, call.query().read(WRITE_PARAMETERS));
        HttpIdempotency.reject(call);
        call.rejectContentRange();
        byte[] bytes = call.body().read(RpcLimits.BODY_BYTES, HttpBody::tooLarge);
        ObjectNode body = HttpJson.object(call.mediaType().text(bytes), FIELDS);
        Key key = HttpParameters.keyInJson(
                "body.key", HttpJson.requiredText("body", body, "key"), HttpJson.text("body", body, "keyEncoding"));
        byte[] value = HttpKv.value("body", "body.value", body);
        byte[] token = HttpParameters.contextToken(HttpCall.CONTEXT, call.header(HttpCall.CONTEXT));
        return new Command.Put(key, value, token, 0, context);
    }

    private static HttpReply written(Key key, Outcome.Applied applied) {
        ObjectNode json = HttpJson.newObject();
        json.put("success", true);
        json.put("message", "stored by " + applied.servedBy().replicas() + " replicas");
        json.put("quorum_reached", true);
        return HttpKv.applied(json, key, applied);
    }

    private static HttpReply failed(Problem problem) {
        ObjectNode more = HttpJson.newObject();
        more.put("success", false);
        more.put("message", problem.message());
        more.put("quorum_reached", false);
        return HttpProblems.toResponse(problem, more);
    }

    // --- reads

    HttpReply read(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(READ_PARAMETERS);
        String encoded = call.path().substring(READ_PREFIX.length());
        return get(call, query, HttpParameters.keyInUrl(encoded, false, query));
    }

    HttpReply find(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(FIND_PARAMETERS);
        String encoded = query.raw(HttpParameters.KEY).orElse("");
        return get(call, query, HttpParameters.keyInUrl(encoded, true, query));
    }

    private HttpReply get(HttpCall call, HttpQuery.Parameters query, Key key) {
        call.body().requireAbsent("GET");
        Command get = new Command.Get(key, HttpParameters.context(call, query));
        return switch (operations.run(get, call.memory())) {
            case Outcome.Read read ->
                ResponseCodec.newestLiveVersion(read)
                        .map(shown -> operations.buildReply(
                                HttpResults.jsonBytes(read), () -> HttpKv.value(found(true), key, read, shown)))
                        .orElseGet(() -> HttpKv.notFound(found(false), key, read));
            case Outcome.NotApplied refused -> HttpProblems.toResponse(Problem.of(refused));
            case Outcome.Unknown unknown -> HttpProblems.toResponse(Problem.of(unknown, false));
            case Outcome.Applied _, Outcome.Committed _ -> HttpProblems.toResponse(Problem.internal(false));
        };
    }

    private static ObjectNode found(boolean found) {
        return HttpJson.newObject().put("found", found);
    }
}
