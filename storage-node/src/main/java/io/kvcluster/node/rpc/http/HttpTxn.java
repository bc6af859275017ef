package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.ReplicationModes;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Handles /txn and /increment/{key}. */
final class HttpTxn {
    private static final String INCREMENT_PREFIX = "/increment/";
    private static final List<String> TXN_PARAMETERS =
            List.of(HttpParameters.CONSISTENCY, HttpParameters.TIMEOUT, ReplicationModes.FIELD);
    private static final List<String> INCREMENT_PARAMETERS = List.of(
            "by",
            "min",
            "max",
            HttpParameters.TTL,
            HttpParameters.KEY_ENCODING,
            HttpParameters.CONSISTENCY,
            HttpParameters.TIMEOUT,
            ReplicationModes.FIELD);

    private final HttpOperations operations;

    HttpTxn(HttpOperations operations) {
        this.operations = operations;
    }

    HttpReply post(HttpCall call) {
        RequestContext context = context(call, call.query().read(TXN_PARAMETERS));
        Transaction.Idempotency idempotency = HttpIdempotency.of(call);
        call.rejectContentRange();
        byte[] body = call.body().read(RpcLimits.BODY_BYTES, HttpBody::tooLarge);
        Transaction txn = HttpTxnBody.parse(call.mediaType().text(body)).with(idempotency);
        call.body().reserveOperations(txn.conditions().size() + txn.operations().size());
        return run(
                new Command.Txn(txn, context),
                call,
                committed -> operations
                        .buildResponse(jsonBytes(txn, committed), () -> response(txn, committed))
                        .orElseGet(() -> HttpProblems.toResponse(ResponseMemory.full(committed.version() != 0))));
    }

    /** Responds like a read of the new value. */
    HttpReply increment(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(INCREMENT_PARAMETERS);
        call.body().requireAbsent("POST " + INCREMENT_PREFIX + "{key}");
        Key key = HttpParameters.keyInUrl(call.path().substring(INCREMENT_PREFIX.length()), false, query);
        long ttl = HttpParameters.ttlMillis(HttpParameters.TTL, query.text(HttpParameters.TTL));
        Transaction txn = new Transaction(
                List.of(), List.of(HttpTxnBody.increment("", key, ttl, query::text)), HttpIdempotency.of(call));
        boolean raw = call.prefersRawBytes();
        return run(new Command.Txn(txn, context(call, query)), call, committed -> {
            Transaction.Result result = committed.results().getFirst();
            Outcome.Version value =
                    new Outcome.Version(result.version(), result.value(), false, result.expiresAtMillis());
            Outcome.Read read = new Outcome.Read(List.of(value), new byte[0], committed.servedBy());
            if (!raw) {
                return HttpKv.value(HttpIdempotency.newResponse(committed), key, read, value);
            }
            HttpReply bytes = HttpKv.raw(read, value);
            return committed.replayed() ? bytes.withHeader("X-KV-Replayed", "true") : bytes;
        });
    }

    private static RequestContext context(HttpCall call, HttpQuery.Parameters query) {
        HttpCondition.rejectConditionalHeaders(call, "the conditions of a transaction are in the body of POST /txn");
        RequestContext context = HttpParameters.writeContext(call, query);
        if (context.level() != null && context.level() != ConsistencyLevel.STRONG) {
            throw HttpParameters.refusal(
                    Reason.INVALID_CONSISTENCY,
                    HttpParameters.CONSISTENCY,
                    query.text(HttpParameters.CONSISTENCY).orElse(""),
                    "strong or omitted, because transactions and increments always run at that level");
        }
        return context.withLevel(ConsistencyLevel.STRONG);
    }

    private HttpReply run(Command.Txn txn, HttpCall call, Function<Outcome.Committed, HttpReply> success) {
        return switch (operations.run(txn, call.memory())) {
            case Outcome.Committed committed -> success.apply(committed);
            case Outcome.NotApplied refused -> HttpProblems.toResponse(Problem.of(refused), failedKey(refused));
            case Outcome.Unknown unknown -> HttpProblems.toResponse(Problem.of(unknown, !txn.isRead()));
            case Outcome.Applied _, Outcome.Read _ -> HttpProblems.toResponse(Problem.internal(true));
        };
    }

    private static ObjectNode failedKey(Outcome.NotApplied error) {
        ObjectNode json = HttpJson.newObject();
        if (error.item() != null && error.item().key() != null) {
            HttpResults.key(error.item().key(), json);
        }
        return json;
    }

    /** Each result repeats the key. */
    private static long jsonBytes(Transaction txn, Outcome.Committed committed) {
        return Stream.concat(
                        txn.operations().stream()
                                .map(operation -> operation.key().bytes()),
                        committed.results().stream().map(Transaction.Result::value))
                .mapToLong(bytes -> HttpResults.jsonBytes(bytes, 0, bytes.length))
                .sum();
    }

    private static HttpReply response(Transaction txn, Outcome.Committed committed) {
        ObjectNode json = HttpIdempotency.newResponse(committed);
        if (committed.version() != 0) {
            json.put("version", HttpResults.version(committed.version()));
        }
        HttpResults.writeServedBy(committed.servedBy(), json);
        ArrayNode results = json.putArray("results");
        for (int i = 0; i < txn.operations().size(); i++) {
            writeResult(txn.operations().get(i), committed.results().get(i), results.addObject());
        }
        return HttpReply.json(200, HttpJson.write(json));
    }

    private static void writeResult(Transaction.Operation operation, Transaction.Result result, ObjectNode json) {
        json.put(
                "type",
                switch (operation) {
                    case Transaction.Get _ -> "GET";
                    case Transaction.Put _ -> "PUT";
                    case Transaction.Delete _ -> "DELETE";
                    case Transaction.Increment _ -> "INCREMENT";
                    case Transaction.Expire _ -> "EXPIRE";
                    case Transaction.Call _ -> throw new IllegalArgumentException("HTTP has no calls");
                });
        HttpResults.key(operation.key(), json);
        if (operation instanceof Transaction.Get || operation instanceof Transaction.Expire) {
            json.put("found", result.found());
        }
        if (operation instanceof Transaction.Increment || (operation instanceof Transaction.Get && result.found())) {
            HttpResults.value(result.value(), json);
            HttpResults.valueType(result.type(), json);
        }
        if (result.version() != 0) {
            json.put("version", HttpResults.version(result.version()));
        }
        if (result.expiresAtMillis() != 0) {
            json.put("expiresAt", Instant.ofEpochMilli(result.expiresAtMillis()).toString());
        }
    }
}
