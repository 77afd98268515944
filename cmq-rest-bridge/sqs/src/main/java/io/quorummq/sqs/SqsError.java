/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorDetails;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.queue.QueueTags;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The errors of SQS. SDKs choose their exception by the type, and applications and retry rules compare the code. */
enum SqsError {
    QUEUE_DOES_NOT_EXIST(400, "QueueDoesNotExist", "AWS.SimpleQueueService.NonExistentQueue"),
    QUEUE_NAME_EXISTS(400, "QueueNameExists", "QueueAlreadyExists"),
    INVALID_PARAMETER_VALUE(400, "InvalidParameterValueException", "InvalidParameterValue"),
    MISSING_PARAMETER(400, "MissingRequiredParameterException", "MissingParameter"),
    SERIALIZATION(400, "SerializationException", "MalformedInput"),
    INVALID_ACTION(400, "UnknownOperationException", "InvalidAction"),
    INVALID_ATTRIBUTE_NAME(400, "InvalidAttributeName"),
    INVALID_ATTRIBUTE_VALUE(400, "InvalidAttributeValue"),
    INVALID_MESSAGE_CONTENTS(400, "InvalidMessageContents"),
    EMPTY_BATCH_REQUEST("EmptyBatchRequest"),
    TOO_MANY_ENTRIES("TooManyEntriesInBatchRequest"),
    BATCH_ENTRY_IDS_NOT_DISTINCT("BatchEntryIdsNotDistinct"),
    INVALID_BATCH_ENTRY_ID("InvalidBatchEntryId"),
    BATCH_REQUEST_TOO_LONG("BatchRequestTooLong"),
    UNSUPPORTED_OPERATION("UnsupportedOperation"),
    RECEIPT_HANDLE_IS_INVALID(404, "ReceiptHandleIsInvalid"),
    RESOURCE_NOT_FOUND(404, "ResourceNotFoundException"),
    INCOMPLETE_SIGNATURE(400, "IncompleteSignature"),
    INVALID_CLIENT_TOKEN_ID(403, "InvalidClientTokenId"),
    SIGNATURE_DOES_NOT_MATCH(403, "SignatureDoesNotMatch"),
    ACCESS_DENIED(403, "AccessDeniedException", "AccessDenied"),
    OVER_LIMIT(403, "OverLimit"),
    REQUEST_THROTTLED(403, "RequestThrottled"),
    SERVICE_UNAVAILABLE(503, "ServiceUnavailable"),
    INTERNAL_FAILURE(500, "InternalFailure");

    private static final Map<String, SqsError> BY_NAME =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(SqsError::name, error -> error));

    /** SQS's names for the parameters that the errors of the services mention. */
    private static final Map<String, String> PARAMETERS = Map.of(
            "queueName",
            "QueueName",
            "deadLetterQueue",
            "deadLetterTargetArn",
            "deadLetterQueueName",
            "QueueName",
            "targetQueue",
            "DestinationArn",
            "moveId",
            "TaskHandle",
            "maxMsgSize",
            "MaximumMessageSize",
            "delaySeconds",
            "DelaySeconds",
            "defaultDelaySeconds",
            "DelaySeconds",
            QueueTags.PARAMETER,
            "Tags");

    private final int status;
    private final String type;
    private final String code;

    SqsError(String type) {
        this(400, type, "AWS.SimpleQueueService." + type);
    }

    SqsError(int status, String type) {
        this(status, type, type);
    }

    SqsError(int status, String type, String code) {
        this.status = status;
        this.type = type;
        this.code = code;
    }

    int status() {
        return status;
    }

    String type() {
        return "com.amazonaws.sqs#" + type;
    }

    String code() {
        return code;
    }

    boolean isSenderFault() {
        return status < 500;
    }

    /** Returns this error in the form in which the services and nodes pass errors on. Its name takes the parameter's place. */
    CmqException explained(String text) {
        var error = switch (this) {
            case INVALID_CLIENT_TOKEN_ID, SIGNATURE_DOES_NOT_MATCH -> CmqError.AUTHENTICATION_FAILED;
            case QUEUE_DOES_NOT_EXIST -> CmqError.QUEUE_NOT_FOUND;
            default -> CmqError.PARAMETERS_ERROR;
        };
        return new CmqException(new ErrorDetails(error, ErrorKind.OTHER, text, name(), text, ""));
    }

    CmqException because(String parameter, Object value, String allowed) {
        return explained(
                parameter + "=" + LineSanitizer.of(String.valueOf(value), 80) + ErrorDetails.ALLOWED + allowed);
    }

    static SqsError of(ErrorDetails details) {
        var own = BY_NAME.get(details.parameter());
        if (own != null) {
            return own;
        }
        return switch (details.error()) {
            // CreateQueue reports its own conflicts. For the other actions, the name belongs to something that is no
            // queue.
            case QUEUE_NOT_FOUND, QUEUE_EXISTS -> QUEUE_DOES_NOT_EXIST;
            case NO_PERMISSION -> ACCESS_DENIED;
            case TOO_MANY_MESSAGES, TOO_MANY_QUEUES, TOO_MANY_INACTIVE -> OVER_LIMIT;
            case THROTTLED, INTERFACE_FREQUENCY -> REQUEST_THROTTLED;
            case UNKNOWN_ACTION -> SERVICE_UNAVAILABLE; // The leader has not been upgraded yet.
            default ->
                switch (details.kind()) {
                    case UNAVAILABLE -> SERVICE_UNAVAILABLE;
                    case MOVE_NOT_FOUND -> RESOURCE_NOT_FOUND;
                    default ->
                        details.error().code() == CmqError.INTERNAL_ERROR.code()
                                ? INTERNAL_FAILURE
                                : INVALID_PARAMETER_VALUE;
                };
        };
    }

    static String messageOf(ErrorDetails details) {
        if (BY_NAME.containsKey(details.parameter())) {
            return details.text();
        }
        var explanation = PARAMETERS.getOrDefault(details.parameter(), details.parameter())
                + details.finding()
                + (details.rule().isEmpty() ? "" : ErrorDetails.ALLOWED + details.rule());
        return switch (details.error()) {
            case QUEUE_NOT_FOUND, QUEUE_EXISTS -> "The specified queue does not exist (" + explanation + ")";
            case UNKNOWN_ACTION -> SqsAction.NOT_UPGRADED;
            case DEAD_LETTER_QUEUE_NOT_FOUND -> "The dead-letter queue does not exist (" + explanation + ")";
            case DEAD_LETTER_TARGET_IN_USE -> "The queue is the dead-letter queue of another (" + explanation + ")";
            default -> explanation.isEmpty() ? details.text() : explanation;
        };
    }
}
