/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.util.Locale;

/** Words errors for everyone but CMQ's clients, whose texts have mistakes or describe its wire format. */
public final class ErrorSummary {
    private ErrorSummary() {}

    /** Returns what is allowed, or an empty string. */
    public static String ruleOf(ErrorDetails details) {
        return details.rule().replace("SecretId", "credential");
    }

    /** Returns the summary with its explanation. */
    public static String of(ErrorDetails details) {
        var rule = details.rule().isEmpty() ? "" : ErrorDetails.ALLOWED + ruleOf(details);
        var explanation = details.parameter() + details.finding() + rule;
        return of(details.error()) + (explanation.isEmpty() ? "" : " (" + explanation + ")");
    }

    public static String of(CmqError error) {
        return switch (error) {
            case OUT_OF_RANGE, DELAY_OUT_OF_RANGE, REWIND_TIME, TOO_MANY_DOTS -> "A value is out of range";
            case WRONG_TYPE, CANNOT_PARSE -> "A value has the wrong type or format";
            case BATCH_SIZE, TOO_MANY_FILTER_TAGS, TOO_MANY_BINDING_KEYS -> "A list has too many elements";
            case MISSING_PARAMETER, LACKS_PARAMETERS -> "A required value is missing";
            case NO_SUCH_PARAMETER -> "A parameter is not supported";
            case QUEUE_NAME_FORMAT, TOPIC_NAME_FORMAT, SUBSCRIPTION_NAME_FORMAT -> "The name is invalid";
            case INVALID_PARAMETERS, PARAMETERS_ERROR, RECEIPT_HANDLE_FORMAT, TAGS -> "A value is invalid";
            case PROTOCOL, NOTIFY_STRATEGY, NOTIFY_CONTENT_FORMAT, QUEUE_TAKES_SIMPLIFIED -> "A value is invalid";
            case ENDPOINT_FORMAT, ILLEGAL_ENDPOINT, ENDPOINT_HAS_BLANKS -> "The endpoint is invalid";
            case LACKS_ROUTING_KEY -> "The topic filters by routing keys, so routingKey is required";
            case LACKS_BINDING_KEY -> "The topic filters by routing keys, so bindingKeys is required";
            case DEAD_LETTER_PARAMETERS, DEAD_LETTER_LACKS_QUEUE, DEAD_LETTER_LACKS_POLICY ->
                "The dead-letter policy is invalid";
            case DEAD_LETTER_QUEUE_NOT_FOUND -> "The dead-letter queue does not exist";
            case DEAD_LETTER_NESTED -> "A dead-letter queue cannot have a dead-letter policy";
            case DEAD_LETTER_TARGET_IN_USE -> "The queue is in use as a dead-letter queue";
            case DEAD_LETTER_TOO_MANY_SOURCES -> "The dead-letter queue has too many source queues";
            case NO_PERMISSION -> "The credential lacks a permission";
            case QUEUE_NOT_FOUND -> "The queue does not exist";
            case TOPIC_NOT_FOUND -> "The topic does not exist";
            case SUBSCRIPTION_NOT_FOUND -> "The subscription does not exist";
            case QUEUE_EXISTS, TOPIC_EXISTS, SUBSCRIPTION_EXISTS -> "The name is already in use";
            case TOPIC_HAS_SUBSCRIPTIONS -> "The topic still has subscriptions";
            case TOO_MANY_QUEUES, TOO_MANY_TOPICS, TOO_MANY_SUBSCRIPTIONS -> "No more objects of this kind are allowed";
            case MESSAGE_TOO_LARGE -> "The message is too large";
            case BATCH_TOO_LARGE -> "The batch is too large";
            case THROTTLED, INTERFACE_FREQUENCY -> "A rate or concurrency limit is exceeded";
            case TOO_MANY_INACTIVE -> "There are too many leased or delayed messages";
            case RECEIPT_HANDLE_INVALID -> "The receipt handle identifies no current lease of this queue";
            case NO_SUBSCRIPTION -> "The topic has no subscriptions";
            case NOBODY_MATCHES -> "No subscription matches the tags or the routing key";
            case REWIND_OVER_RETENTION -> "The value of rewindSeconds exceeds retentionSeconds";
            case REWIND_OFF -> "The queue cannot be rewound, because its rewindSeconds is 0";
            default -> {
                var text = error.text().replace("%s ", "");
                yield text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
            }
        };
    }
}
