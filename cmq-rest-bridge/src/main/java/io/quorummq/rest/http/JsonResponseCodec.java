/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorDetails;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.json.JsonValues;
import io.quorummq.rest.request.ApiResponse;
import io.quorummq.rest.request.PeerResponseCodec;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Serializes replies as JSON, with the fields that every response has and the value types that the published SDKs
 * require. Nodes use the same format for responses to forwarded requests.
 */
public final class JsonResponseCodec implements PeerResponseCodec {

    private static final int CODE_BEGINS = "{\"code\":".length();
    private static final Pattern REFUSAL = Pattern.compile("(?:\\((\\d{4})\\) )?\\((\\d{5})\\)(.*)", Pattern.DOTALL);
    private static final int API_ERRORS_FROM = 4400;
    private static final int API_ERRORS_TO = 4999;

    /** Cannot occur in a JSON string, whose quotes are escaped. */
    private static final String DETAILS_BEGIN = ",\"" + ErrorDetails.MEMBER + "\":{";

    private final boolean gatewayErrors;

    /**
     * Creates a serializer.
     *
     * @param gatewayErrors whether to format errors as Tencent's API gateway does, with code 4000 and the actual
     *     code in the message
     */
    public JsonResponseCodec(boolean gatewayErrors) {
        this.gatewayErrors = gatewayErrors;
    }

    @Override
    public int code(byte[] written) {
        var code = 0;
        for (var i = CODE_BEGINS; i < written.length && written[i] >= '0' && written[i] <= '9'; i++) {
            code = Math.addExact(Math.multiplyExact(code, 10), written[i] - '0');
        }
        return code;
    }

    /** Encodes a complete response. */
    public byte[] write(Reply reply, long requestId, long clientRequestId) {
        var code = reply.outcome().code();
        var isFromGateway = gatewayErrors && code >= API_ERRORS_FROM && code <= API_ERRORS_TO;
        var members = new LinkedHashMap<String, Object>();
        members.put("code", isFromGateway ? CmqError.INVALID_PARAMETERS.code() : code);
        members.put("message", isFromGateway ? "(" + code + ") " + reply.message() : reply.message());
        if (reply.outcome() == CmqError.SUCCESS) {
            members.put("codeDesc", "Success");
        }
        members.put("requestId", Long.toString(requestId));
        members.put(
                "clientRequestId",
                clientRequestId >= 0
                        ? (Object) clientRequestId
                        : new BigInteger(Long.toUnsignedString(clientRequestId)));
        members.putAll(reply.members());
        return JsonValues.bytes(members);
    }

    @Override
    public byte[] writeWithDetails(Reply reply, long requestId, long clientRequestId) {
        if (reply.outcome() == CmqError.SUCCESS) {
            return write(reply, requestId, clientRequestId);
        }
        var members = new LinkedHashMap<>(reply.members());
        members.put(ErrorDetails.MEMBER, reply.details().members());
        return write(new Reply(reply.details(), members), requestId, clientRequestId);
    }

    /** Encodes a response for a client. A forwarded one is unchanged, except that it loses its last member if that has the details. */
    public byte[] writeForClient(ApiResponse response, long requestId, long clientRequestId) {
        if (response instanceof ApiResponse.Local own) {
            return write(own.reply(), requestId, clientRequestId);
        }
        var written = ((ApiResponse.Forwarded) response).written();
        var end =
                response.code() == 0 ? -1 : new String(written, StandardCharsets.ISO_8859_1).lastIndexOf(DETAILS_BEGIN);
        if (end < 0) {
            return written;
        }
        var shortened = Arrays.copyOf(written, end + 1);
        shortened[end] = '}';
        return shortened;
    }

    @Override
    public Reply read(byte[] written) {
        var members = JsonValues.parseResponse(written);
        var refusal = REFUSAL.matcher(String.valueOf(members.get("message")));
        members.keySet().removeAll(Set.of("code", "message", "codeDesc", "requestId", "clientRequestId"));
        if (code(written) == 0) {
            return Reply.of(members);
        }
        if (!refusal.matches()) {
            return Reply.error(CmqError.INTERNAL_ERROR.naming("the response from the leader cannot be parsed"));
        }
        var code = refusal.group(1) == null ? code(written) : Integer.parseInt(refusal.group(1));
        var text = refusal.group(3);
        var sent = members.remove(ErrorDetails.MEMBER) instanceof Map<?, ?> details
                ? ErrorDetails.of(text, details)
                : Optional.<ErrorDetails>empty();
        return new Reply(sent.orElseGet(() -> ErrorDetails.ofText(errorOf(code, refusal.group(2)), text)), members);
    }

    private static CmqError errorOf(int code, String moduleCode) {
        return Stream.of(CmqError.values())
                .filter(error -> error.code() == code && error.moduleCode() == Integer.parseInt(moduleCode))
                .findFirst()
                .orElse(CmqError.INTERNAL_ERROR);
    }
}
