/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.CmqError;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.json.JsonValues;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Serializes replies in the Tencent Cloud API 3.0 envelope, which uses textual error codes. CMQ's module code, the more
 * specific of its two numeric error codes, remains in the error message.
 */
final class V3ResponseWriter {
    private V3ResponseWriter() {}

    static byte[] write(Reply reply, long id) {
        return write(reply, codeOf(reply.outcome()), id);
    }

    static byte[] write(Reply reply, String code, long id) {
        var response = new LinkedHashMap<>(reply.members());
        if (reply.outcome() != CmqError.SUCCESS) {
            response.put("Error", Map.of("Code", code, "Message", reply.message()));
        }
        response.put("RequestId", Long.toString(id));
        return JsonValues.bytes(Map.of("Response", response));
    }

    private static String codeOf(CmqError error) {
        return switch (error) {
            case UNKNOWN_ACTION -> "InvalidAction";
            case MISSING_PARAMETER, LACKS_PARAMETERS -> "MissingParameter";
            case WRONG_TYPE, CANNOT_PARSE, NO_SUCH_PARAMETER -> "InvalidParameter";
            case NO_PERMISSION -> "UnauthorizedOperation";
            case SECRET_ID_UNKNOWN -> "AuthFailure.SecretIdNotFound";
            case QUEUE_NOT_FOUND, TOPIC_NOT_FOUND, SUBSCRIPTION_NOT_FOUND, DEAD_LETTER_QUEUE_NOT_FOUND ->
                "ResourceNotFound";
            case QUEUE_EXISTS, TOPIC_EXISTS, SUBSCRIPTION_EXISTS, TOPIC_HAS_SUBSCRIPTIONS, DEAD_LETTER_TARGET_IN_USE ->
                "ResourceInUse";
            case THROTTLED, INTERFACE_FREQUENCY -> "RequestLimitExceeded";
            case TOO_MANY_QUEUES,
                    TOO_MANY_TOPICS,
                    TOO_MANY_SUBSCRIPTIONS,
                    TOO_MANY_MESSAGES,
                    TOO_MANY_INACTIVE,
                    MESSAGE_TOO_LARGE -> "LimitExceeded";
            case REWIND_OFF, NO_TRANSACTIONS, HTTP_METHOD -> "UnsupportedOperation";
            default ->
                Map.of(
                                CmqError.INVALID_PARAMETERS.code(),
                                "InvalidParameterValue",
                                CmqError.INTERNAL_ERROR.code(),
                                "InternalError")
                        .getOrDefault(error.code(), "FailedOperation");
        };
    }
}
