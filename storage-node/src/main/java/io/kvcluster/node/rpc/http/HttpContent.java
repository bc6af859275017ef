package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.ValueType;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.wire.InvalidRequest;
import io.kvcluster.node.wire.InvalidRequestException;
import io.kvcluster.node.wire.RequestRules;
import java.io.Reader;
import java.util.Arrays;
import java.util.List;

/**
 * The value and context of a PUT. <b>Must</b>: the Content-Type alone determines whether the body is the raw value or a
 * JSON object with the value. Otherwise a raw value that resembles such an object would be altered.
 */
record HttpContent(byte[] value, ValueType type, byte[] context) {
    private static final List<String> FIELDS = List.of("value", "encoding", HttpKv.VALUE_TYPE, "context");
    private static final String RAW_BODY_ADVICE =
            "; send JSON such as {\"value\":\"...\"}, or store the raw body with -H 'Content-Type: application/octet-stream'";

    static HttpContent of(HttpCall call) {
        byte[] context = HttpParameters.contextToken(HttpCall.CONTEXT, call.header(HttpCall.CONTEXT));
        MediaType type = call.mediaType();
        if (type.isRaw()) {
            return new HttpContent(
                    call.body().read(Limits.VALUE_BYTES, length -> RequestRules.valueTooLarge("value", length)),
                    ValueType.STRING,
                    context);
        }
        byte[] body = call.body().read(RpcLimits.BODY_BYTES, HttpBody::tooLarge);
        try {
            return object(call, type.text(body), context);
        } catch (InvalidRequestException invalid) {
            throw invalid.error().reason() == Reason.INVALID_BODY && !type.isJson()
                    ? withRawBodyAdvice(invalid.error())
                    : invalid;
        }
    }

    private static InvalidRequestException withRawBodyAdvice(InvalidRequest invalid) {
        return new InvalidRequest(
                        invalid.reason(),
                        invalid.field(),
                        invalid.value(),
                        invalid.limit(),
                        invalid.message() + RAW_BODY_ADVICE)
                .toException();
    }

    private static HttpContent object(HttpCall call, Reader text, byte[] inHeader) {
        ObjectNode body = HttpJson.object(text, FIELDS);
        byte[] value = HttpKv.value("body", "value", body);
        byte[] inBody = HttpParameters.contextToken("body.context", HttpJson.text("body", body, "context"));
        if (inBody.length > 0 && inHeader.length > 0 && !Arrays.equals(inBody, inHeader)) {
            throw HttpParameters.refusal(
                    Reason.INVALID_CONTEXT,
                    HttpCall.CONTEXT,
                    call.header(HttpCall.CONTEXT).orElse(""),
                    "equal to body.context if both are set");
        }
        return new HttpContent(value, HttpKv.valueType("body", body), inBody.length > 0 ? inBody : inHeader);
    }
}
