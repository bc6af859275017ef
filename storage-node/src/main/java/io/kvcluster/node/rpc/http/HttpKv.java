package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.wire.Answers;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.RequestRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Handles /kv/{key}. */
final class HttpKv {
    static final String PREFIX = "/kv/";

    private static final List<String> GET_PARAMETERS = HttpParameters.ofOperations(HttpParameters.KEY_ENCODING);
    private static final List<String> PUT_PARAMETERS =
            HttpParameters.ofOperations(HttpParameters.KEY_ENCODING, HttpParameters.IF_VERSION, HttpParameters.TTL);
    private static final List<String> DELETE_PARAMETERS =
            HttpParameters.ofOperations(HttpParameters.KEY_ENCODING, HttpParameters.IF_VERSION);

    private final HttpOperations operations;
    private final DeleteWarning deleteWarning;

    HttpKv(HttpOperations operations, DeleteWarning deleteWarning) {
        this.deleteWarning = deleteWarning;
        this.operations = operations;
    }

    HttpAnswer get(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(GET_PARAMETERS);
        call.body().refuseAny("GET");
        Key key = key(call, query);
        RequestContext context = HttpParameters.context(call, query);
        boolean bytes = call.wantsBytes();
        HttpAnswer answer = switch (operations.run(new Command.Get(key, context), call.memory())) {
            case Outcome.Read read ->
                Answers.shown(read)
                        .map(shown -> bytes
                                ? raw(read, shown)
                                : operations.answer(
                                        HttpOperations.bytes(read),
                                        () -> value(HttpJson.newObject(), key, read, shown)))
                        .orElseGet(() -> notFound(HttpJson.newObject(), key, read));
            case Outcome.NotApplied refused -> HttpProblems.answer(Problem.of(refused));
            case Outcome.Unknown unknown -> HttpProblems.answer(Problem.of(unknown, false));
            case Outcome.Applied _ -> HttpProblems.answer(Problem.internal(false));
        };
        return answer.with("Vary", "Accept");
    }

    HttpAnswer put(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(PUT_PARAMETERS);
        Key key = key(call, query);
        RequestContext context = HttpParameters.context(call, query);
        long ttl = HttpParameters.ttlMillis(HttpParameters.TTL, query.text(HttpParameters.TTL));
        call.refusePart();
        HttpContent content = HttpContent.of(call);
        return written(
                key,
                operations.write(
                        call,
                        context,
                        attempt -> new Command.Put(key, content.value(), content.context(), ttl, attempt)));
    }

    HttpAnswer delete(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(DELETE_PARAMETERS);
        call.body().refuseAny("DELETE");
        Key key = key(call, query);
        RequestContext context = HttpParameters.context(call, query);
        byte[] token = HttpParameters.contextToken(HttpCall.CONTEXT, call.header(HttpCall.CONTEXT));
        Outcome outcome = operations.write(call, context, attempt -> new Command.Delete(key, token, attempt));
        return outcome instanceof Outcome.Applied done
                ? applied(deleteWarning.addTo(HttpJson.newObject(), token), key, done)
                : written(key, outcome);
    }

    /** The key is the whole path after the prefix, including slashes. */
    private static Key key(HttpCall call, HttpQuery.Parameters query) {
        return HttpParameters.keyInUrl(call.path().substring(PREFIX.length()), false, query);
    }

    /** @param field the value's name in size errors */
    static byte[] value(String path, String field, ObjectNode object) {
        String text = HttpJson.requiredText(path, object, "value");
        Optional<String> encoding = HttpJson.text(path, object, "encoding");
        return switch (encoding.orElse("utf-8")) {
            case "utf-8" -> RequestRules.value(field, HttpJson.utf8(path + ".value", text));
            case "base64" -> RequestRules.value(field, base64(path + ".value", text));
            default ->
                throw HttpJson.invalid(
                        path + ".encoding",
                        encoding.orElse(""),
                        "utf-8, base64",
                        path + ".encoding '" + InvalidRequest.shorten(encoding.orElse(""))
                                + "' is not supported; it must be utf-8 or base64");
        };
    }

    private static byte[] base64(String field, String text) {
        try {
            return Base64Text.decode(text);
        } catch (IllegalArgumentException e) {
            throw HttpJson.invalid(
                    field,
                    text,
                    "base64",
                    field + " is not valid base64 (RFC 4648, section 4), but encoding is base64");
        }
    }

    private static HttpAnswer written(Key key, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied applied -> applied(HttpJson.newObject(), key, applied);
            case Outcome.NotApplied refused -> HttpProblems.answer(Problem.of(refused));
            case Outcome.Unknown unknown -> HttpProblems.answer(Problem.of(unknown, true));
            case Outcome.Read _ -> HttpProblems.answer(Problem.internal(true));
        };
    }

    /** @param json the response object, with any fields that precede the result */
    static HttpAnswer applied(ObjectNode json, Key key, Outcome.Applied applied) {
        HttpResults.key(key, json);
        HttpResults.written(applied, json);
        return HttpAnswer.json(200, HttpJson.write(json))
                .with(HttpCondition.ETAG, HttpCondition.tag(applied.version()));
    }

    /** @param json the response object, with any fields that precede the result */
    static HttpAnswer value(ObjectNode json, Key key, Outcome.Read read, Outcome.Version shown) {
        HttpResults.key(key, json);
        HttpResults.read(read, shown, json);
        return HttpAnswer.json(200, HttpJson.write(json)).with(HttpCondition.ETAG, HttpCondition.tag(shown.version()));
    }

    private static HttpAnswer raw(Outcome.Read read, Outcome.Version shown) {
        HttpAnswer answer = new HttpAnswer(200, "application/octet-stream", shown.value(), Map.of(), false)
                .with("X-KV-Version", HttpResults.version(shown.version()))
                .with(HttpCondition.ETAG, HttpCondition.tag(shown.version()))
                .with(HttpCall.CONTEXT, Problem.BASE64URL.encodeToString(read.contextToken()));
        Optional<String> expiresAt = HttpResults.expiresAt(shown);
        if (expiresAt.isPresent()) {
            answer = answer.with("X-KV-Expires-At", expiresAt.get());
        }
        return read.siblings().size() > 1
                ? answer.with("X-KV-Siblings", Integer.toString(read.siblings().size()))
                : answer;
    }

    /** @param more fields to append to the problem */
    static HttpAnswer notFound(ObjectNode more, Key key, Outcome.Read read) {
        HttpResults.key(key, more);
        return HttpProblems.answer(Problem.notFound(read, Long.MAX_VALUE), more);
    }
}
