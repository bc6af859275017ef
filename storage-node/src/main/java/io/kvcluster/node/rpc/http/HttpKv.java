package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.command.ValueType;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.wire.EntriesJson;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.RequestRules;
import io.kvcluster.node.wire.ResponseCodec;
import io.kvcluster.node.wire.ValueTypes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Handles /kv/{key}. */
final class HttpKv {
    static final String PREFIX = "/kv/";
    static final String VALUE_TYPE = "valueType";

    private static final List<String> GET_PARAMETERS = HttpParameters.withCommonParameters(HttpParameters.KEY_ENCODING);
    private static final List<String> PUT_PARAMETERS = HttpParameters.withWriteParameters(
            HttpParameters.KEY_ENCODING, HttpParameters.IF_VERSION, HttpParameters.TTL);
    private static final List<String> DELETE_PARAMETERS =
            HttpParameters.withWriteParameters(HttpParameters.KEY_ENCODING, HttpParameters.IF_VERSION);

    /** Encoding larger values would delay an event loop, and may wait for memory. */
    private static final int LARGE_JSON_BYTES = HttpOperations.SMALL_JSON_BYTES / 6;

    private final HttpOperations operations;
    private final DeleteWarning deleteWarning;

    HttpKv(HttpOperations operations, DeleteWarning deleteWarning) {
        this.deleteWarning = deleteWarning;
        this.operations = operations;
    }

    /** Returns true if the request can run on an event loop, provided that its body has arrived. */
    static boolean neverBlocks(RequestHead request) {
        return request.path().startsWith(PREFIX) && !HttpCondition.hasEntityTags(request::header);
    }

    CompletableFuture<HttpReply> get(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(GET_PARAMETERS);
        call.body().requireAbsent("GET");
        Key key = key(call, query);
        RequestContext context = HttpParameters.context(call, query);
        boolean bytes = call.prefersRawBytes();
        return operations
                .start(new Command.Get(key, context), call)
                .thenCompose(outcome ->
                        !bytes && outcome instanceof Outcome.Read read && HttpOperations.bytes(read) > LARGE_JSON_BYTES
                                ? call.thread().callBlocking(() -> readResponse(key, outcome, false))
                                : CompletableFuture.completedFuture(readResponse(key, outcome, bytes)));
    }

    private HttpReply readResponse(Key key, Outcome outcome, boolean bytes) {
        HttpReply response = switch (outcome) {
            case Outcome.Read read ->
                ResponseCodec.newestLiveVersion(read)
                        .map(shown -> bytes
                                ? raw(read, shown)
                                : operations.buildReply(
                                        HttpResults.jsonBytes(read),
                                        () -> value(HttpJson.newObject(), key, read, shown)))
                        .orElseGet(() -> notFound(HttpJson.newObject(), key, read));
            case Outcome.NotApplied refused -> HttpProblems.toResponse(Problem.of(refused));
            case Outcome.Unknown unknown -> HttpProblems.toResponse(Problem.of(unknown, false));
            case Outcome.Applied _, Outcome.Committed _ -> HttpProblems.toResponse(Problem.internal(false));
        };
        return response.withHeader("Vary", "Accept");
    }

    CompletableFuture<HttpReply> put(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(PUT_PARAMETERS);
        Key key = key(call, query);
        RequestContext context = HttpParameters.writeContext(call, query);
        long ttl = HttpParameters.ttlMillis(HttpParameters.TTL, query.text(HttpParameters.TTL));
        call.rejectContentRange();
        Transaction.Idempotency idempotency = HttpIdempotency.of(call);
        HttpContent content = HttpContent.of(call);
        if (idempotency != null || content.type() != ValueType.STRING) {
            return writeOnce(
                    call,
                    HttpIdempotency.asTransaction(
                            call,
                            context,
                            new Transaction.Put(key, content.value(), content.type(), ttl, 0, false),
                            idempotency));
        }
        return operations
                .startWrite(
                        call,
                        context,
                        attempt -> new Command.Put(key, content.value(), content.context(), ttl, attempt))
                .thenApply(outcome -> writeResponse(key, outcome));
    }

    CompletableFuture<HttpReply> delete(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(DELETE_PARAMETERS);
        call.body().requireAbsent("DELETE");
        Key key = key(call, query);
        RequestContext context = HttpParameters.writeContext(call, query);
        byte[] token = HttpParameters.contextToken(HttpCall.CONTEXT, call.header(HttpCall.CONTEXT));
        Transaction.Idempotency idempotency = HttpIdempotency.of(call);
        if (idempotency != null) {
            return writeOnce(
                    call, HttpIdempotency.asTransaction(call, context, new Transaction.Delete(key), idempotency));
        }
        return operations
                .startWrite(call, context, attempt -> new Command.Delete(key, token, attempt))
                .thenApply(outcome -> outcome instanceof Outcome.Applied done
                        ? applied(deleteWarning.addTo(HttpJson.newObject(), token), key, done)
                        : writeResponse(key, outcome));
    }

    /** Responds like the same write without an idempotency key. */
    private CompletableFuture<HttpReply> writeOnce(HttpCall call, Command.Txn write) {
        return operations.start(write, call).thenApply(outcome -> switch (outcome) {
            case Outcome.Committed done ->
                applied(
                        HttpIdempotency.newResponse(done),
                        write.key(),
                        new Outcome.Applied(done.version(), new byte[0], done.servedBy()));
            case Outcome.NotApplied error
            when error.reason() == Reason.CONDITION_FAILED ->
                writeResponse(
                        write.key(),
                        Outcome.NotApplied.mismatch(error.version()).with(error.receipt()));
            default -> writeResponse(write.key(), outcome);
        });
    }

    /** The key is the whole path after the prefix, including slashes. */
    private static Key key(HttpCall call, HttpQuery.Parameters query) {
        return HttpParameters.keyInUrl(call.path().substring(PREFIX.length()), false, query);
    }

    static ValueType valueType(String path, ObjectNode object) {
        return HttpJson.text(path, object, VALUE_TYPE)
                .map(name -> ValueTypes.parse(path + "." + VALUE_TYPE, name))
                .orElse(ValueType.STRING);
    }

    /**
     * Returns the stored form.
     *
     * @param field the value's name in size errors
     */
    static byte[] value(String path, String field, ObjectNode object) {
        String text = HttpJson.requiredText(path, object, "value");
        Optional<String> encoding = HttpJson.text(path, object, "encoding");
        byte[] value = switch (encoding.orElse("utf-8")) {
            case "utf-8" -> HttpJson.utf8(path + ".value", text);
            case "base64" -> base64(path + ".value", text);
            default ->
                throw HttpJson.invalid(
                        path + ".encoding",
                        encoding.orElse(""),
                        "utf-8, base64",
                        path + ".encoding '" + InvalidRequest.shorten(encoding.orElse(""))
                                + "' is not supported; it must be utf-8 or base64");
        };
        ValueType type = valueType(path, object);
        return type == ValueType.STRING ? RequestRules.value(field, value) : EntriesJson.decode(field, type, value);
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

    private static HttpReply writeResponse(Key key, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied applied -> applied(HttpJson.newObject(), key, applied);
            case Outcome.NotApplied refused -> HttpProblems.toResponse(Problem.of(refused));
            case Outcome.Unknown unknown -> HttpProblems.toResponse(Problem.of(unknown, true));
            case Outcome.Read _, Outcome.Committed _ -> HttpProblems.toResponse(Problem.internal(true));
        };
    }

    /** @param json the response object, with any fields that precede the result */
    static HttpReply applied(ObjectNode json, Key key, Outcome.Applied applied) {
        HttpResults.key(key, json);
        HttpResults.written(applied, json);
        return HttpReply.json(200, HttpJson.write(json))
                .withHeader(HttpCondition.ETAG, HttpCondition.tag(applied.version()));
    }

    /** @param json the response object, with any fields that precede the result */
    static HttpReply value(ObjectNode json, Key key, Outcome.Read read, Outcome.Version shown) {
        HttpResults.key(key, json);
        HttpResults.read(read, shown, json);
        return HttpReply.json(200, HttpJson.write(json))
                .withHeader(HttpCondition.ETAG, HttpCondition.tag(shown.version()));
    }

    static HttpReply raw(Outcome.Read read, Outcome.Version shown) {
        HttpReply response = new HttpReply(200, "application/octet-stream", shown.value(), Map.of(), false)
                .withHeader("X-KV-Version", HttpResults.version(shown.version()))
                .withHeader(HttpCondition.ETAG, HttpCondition.tag(shown.version()))
                .withHeader(HttpCall.CONTEXT, Problem.BASE64URL.encodeToString(read.contextToken()));
        if (shown.type() != ValueType.STRING) {
            response = response.withHeader("X-KV-Value-Type", shown.type().text());
        }
        Optional<String> expiresAt = HttpResults.expiresAt(shown);
        if (expiresAt.isPresent()) {
            response = response.withHeader("X-KV-Expires-At", expiresAt.get());
        }
        return read.siblings().size() > 1
                ? response.withHeader(
                        "X-KV-Siblings", Integer.toString(read.siblings().size()))
                : response;
    }

    /** @param more fields to append to the problem */
    static HttpReply notFound(ObjectNode more, Key key, Outcome.Read read) {
        HttpResults.key(key, more);
        return HttpProblems.toResponse(Problem.notFound(read, Long.MAX_VALUE), more);
    }
}
