package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyFinder;
import io.kvcluster.node.command.KeyLister;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.rpc.Problem;
import io.kvcluster.node.rpc.ValuePageRead;
import io.kvcluster.node.wire.InvalidRequestException;
import io.kvcluster.node.wire.RequestRules;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Handles /keys: paginated listing of the cluster's keys by prefix, or of the keys in the local replica of a partition.
 */
final class HttpKeys {
    private static final String PREFIX = "prefix";
    private static final String PARTITION = "partition";
    private static final String AFTER = "after";
    private static final String NEXT = "next";
    private static final String LIMIT = "limit";
    private static final String VALUES = "values";
    private static final List<String> PARAMETERS =
            List.of(PREFIX, PARTITION, AFTER, NEXT, LIMIT, VALUES, HttpParameters.TIMEOUT, HttpParameters.KEY_ENCODING);

    private final KeyService keys;
    private final HttpOperations operations;

    HttpKeys(KeyService keys, HttpOperations operations) {
        this.keys = keys;
        this.operations = operations;
    }

    HttpReply get(HttpCall call) {
        HttpQuery.Parameters query = call.query().read(PARAMETERS);
        call.body().requireAbsent("GET");
        Optional<Key> after = query.raw(AFTER).map(encoded -> HttpParameters.keyInUrl(AFTER, encoded, true, query));
        int limit = RequestRules.keysPerPage(
                LIMIT, query.text(LIMIT).isEmpty() ? 0 : number(LIMIT, query, "1.." + Limits.KEYS_PER_PAGE));
        long deadline = HttpParameters.deadlineNanos(query, call.arrivedNanos());
        boolean values = HttpParameters.flag(query, VALUES, false);
        if (query.raw(PARTITION).isEmpty()) {
            byte[] prefix = HttpParameters.prefixInUrl(PREFIX, query.raw(PREFIX).orElse(""), query);
            Optional<Key> from = query.text(NEXT)
                    .map(token -> decodePageToken(token, prefix))
                    .or(() -> after);
            KeyFinder.Query request = new KeyFinder.Query(prefix, from, limit, deadline);
            return values
                    ? valuesResponse(operations.findValues(keys, request, call))
                    : prefixResponse(operations.find(keys, request, call.results()));
        }
        if (values) {
            throw HttpParameters.refusal(Reason.INVALID_PARAMETER, VALUES, "true", "omitted when partition is set");
        }
        for (String parameter : List.of(PREFIX, NEXT)) {
            query.text(parameter).ifPresent(given -> {
                throw HttpParameters.refusal(
                        Reason.INVALID_PARAMETER, parameter, given, "omitted when partition is set");
            });
        }
        KeyLister.Query request = new KeyLister.Query(
                RequestRules.partition(PARTITION, number(PARTITION, query, "a non-negative integer")), after, limit);
        return switch (operations.list(keys, request, deadline, call.results())) {
            case KeyLister.Result.Page page -> page(request.partition(), page);
            case KeyLister.Result.Refused refused -> HttpProblems.toResponse(Problem.of(refused.error()));
        };
    }

    /** Decodes a page token. It is a key with the prefix, and is always in base64url, regardless of keyEncoding. */
    private static Key decodePageToken(String given, byte[] prefix) {
        Key key;
        try {
            key = RequestRules.key(NEXT, Base64.getUrlDecoder().decode(given));
        } catch (IllegalArgumentException _) {
            throw badPageToken(given);
        }
        if (!KeyRange.withPrefix(prefix).contains(key)) {
            throw badPageToken(given);
        }
        return key;
    }

    private static InvalidRequestException badPageToken(String given) {
        return HttpParameters.refusal(
                Reason.INVALID_PARAMETER,
                NEXT,
                given,
                "the unmodified 'next' value of the previous page with the same prefix (base64url)");
    }

    private static HttpReply prefixResponse(KeyFinder.Result response) {
        return switch (response) {
            case KeyFinder.Result.Page page -> {
                ObjectNode json = HttpJson.newObject();
                ArrayNode listed = json.putArray("keys");
                page.keys().forEach(key -> HttpResults.key(key, listed.addObject()));
                yield prefixPage(json, page.next(), page.ringEpoch());
            }
            case KeyFinder.Result.Refused refused -> HttpProblems.toResponse(Problem.of(refused.error()));
        };
    }

    private HttpReply valuesResponse(ValuePageRead.Result response) {
        return switch (response) {
            case ValuePageRead.Result.Page page ->
                operations.buildReply(
                        page.items().stream()
                                .mapToLong(item -> HttpResults.jsonBytes(item.read()))
                                .sum(),
                        () -> {
                            ObjectNode json = HttpJson.newObject();
                            ArrayNode listed = json.putArray("keys");
                            page.items()
                                    .forEach(item ->
                                            HttpResults.item(item.key(), item.read(), true, listed.addObject()));
                            return prefixPage(json, page.next(), page.ringEpoch());
                        });
            case ValuePageRead.Result.Failed failed -> HttpProblems.toResponse(failed.problem());
        };
    }

    private static HttpReply prefixPage(ObjectNode json, Optional<Key> next, long ringEpoch) {
        next.ifPresent(key -> json.put(NEXT, Problem.BASE64URL.encodeToString(key.bytes())));
        json.put("last", next.isEmpty());
        json.put("ringEpoch", ringEpoch);
        return HttpReply.json(200, HttpJson.write(json));
    }

    private static HttpReply page(int partition, KeyLister.Result.Page page) {
        ObjectNode json = HttpJson.newObject();
        json.put("partition", partition);
        ArrayNode listed = json.putArray("keys");
        page.keys().forEach(key -> HttpResults.key(key, listed.addObject()));
        json.put("last", page.last());
        json.put("ringEpoch", page.ringEpoch());
        return HttpReply.json(200, HttpJson.write(json));
    }

    private static long number(String name, HttpQuery.Parameters query, String rule) {
        String text = query.text(name).orElse("");
        if (!text.matches("[0-9]{1,10}")) {
            throw HttpParameters.refusal(Reason.INVALID_PARAMETER, name, text, rule);
        }
        return Long.parseLong(text);
    }
}
