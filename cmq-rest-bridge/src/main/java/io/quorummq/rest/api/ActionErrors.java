/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorDetails;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.message.NameRules;
import io.quorummq.rest.action.Reply;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates the errors of the CMQ actions to problems. The explanation that follows CMQ's text is kept, with the
 * parameter names of the REST API.
 */
public final class ActionErrors {

    private static final String UNKNOWN_OUTCOME = " The request may or may not have taken effect.";

    /** Matches a parameter without its subscript. */
    private static final Pattern LEADING_NAME = Pattern.compile("^[\\w.]+(?=\\[|$)");

    /** Matches only names with a capital letter, which cannot be mistaken for words of the explanation. */
    private static final Pattern CAMEL_CASE_NAME = Pattern.compile("\\b[A-Za-z][a-z]+([A-Z][a-z]*)+\\b");

    private ActionErrors() {}

    /**
     * Returns the problem for an error reply.
     *
     * @param names the REST API's name for each parameter of the action
     */
    static Problem toProblem(Reply reply, Map<String, String> names) {
        var details = reply.details();
        var error = details.error();
        if (details.kind() == ErrorKind.REJECTED_BY_PLUGIN) {
            return ProblemType.INVALID_REQUEST.because("The message was " + details.finding());
        }
        var type = typeOf(error, details.kind());
        var summary = switch (type) {
            case INTERNAL_ERROR -> "The node failed to process the request";
            case PRECONDITION_FAILED -> "The settings have changed";
            case OUTCOME_UNKNOWN -> "The request was interrupted";
            case UNAVAILABLE ->
                error == CmqError.UNKNOWN_ACTION
                        ? "The leader runs an older release that lacks this operation"
                        : "The request cannot be served at the moment";
            case STORAGE_FULL ->
                error == CmqError.DEAD_LETTER_REJECTED ? summaryOf(error, names) : "There is no room for more messages";
            default ->
                details.kind() == ErrorKind.MESSAGE_NOT_FOUND
                        ? "The queue has no such message"
                        : summaryOf(error, names);
        };
        var explanation =
                renamed(LEADING_NAME, details.parameter(), names) + details.finding() + ruleOf(details, names);
        var detail = explanation.isEmpty() ? summary : summary + " (" + explanation + ")";
        var isUnknown = type == ProblemType.INTERNAL_ERROR || type == ProblemType.OUTCOME_UNKNOWN;
        return type.because(isUnknown ? detail + "." + UNKNOWN_OUTCOME : detail);
    }

    /** Works like {@link #toProblem} for an action that may concern a tenant or a move. */
    public static Problem toSpecificProblem(Reply reply, Map<String, String> names) {
        var problem = toProblem(reply, names);
        var type = switch (reply.details().kind()) {
            case TENANT_NOT_FOUND -> ProblemType.TENANT_NOT_FOUND;
            case TENANT_EXISTS -> ProblemType.ALREADY_EXISTS;
            case TENANT_IN_USE -> ProblemType.CONFLICT;
            case MOVE_NOT_FOUND -> ProblemType.NOT_FOUND;
            default -> problem.type();
        };
        return type.because(problem.detail());
    }

    private static String ruleOf(ErrorDetails details, Map<String, String> names) {
        if (!details.rule().isEmpty()) {
            // JSON removes a limit with null.
            return ErrorDetails.ALLOWED
                    + renamed(CAMEL_CASE_NAME, details.rule().replaceFirst(", or none$", ", or null"), names);
        }
        // The actions reject a name without a rule if it has to follow CMQ's own grammar.
        return switch (details.error()) {
            case QUEUE_NAME_FORMAT, TOPIC_NAME_FORMAT, SUBSCRIPTION_NAME_FORMAT ->
                ErrorDetails.ALLOWED + NameRules.CMQ_RULE;
            default -> "";
        };
    }

    private static ProblemType typeOf(CmqError error, ErrorKind kind) {
        return switch (error) {
            case NO_PERMISSION -> ProblemType.PERMISSION_DENIED;
            case QUEUE_NOT_FOUND -> ProblemType.QUEUE_NOT_FOUND;
            case TOPIC_NOT_FOUND -> ProblemType.TOPIC_NOT_FOUND;
            case SUBSCRIPTION_NOT_FOUND -> ProblemType.SUBSCRIPTION_NOT_FOUND;
            case SUBSCRIPTION_EXISTS -> ProblemType.ALREADY_EXISTS;
            case DEAD_LETTER_TOO_MANY_SOURCES -> ProblemType.LIMIT_REACHED;
            case TOPIC_HAS_SUBSCRIPTIONS, DEAD_LETTER_NESTED, DEAD_LETTER_TARGET_IN_USE, NO_DEAD_LETTER_QUEUE ->
                ProblemType.CONFLICT;
            // A leader that does not know the action runs an older release.
            case UNKNOWN_ACTION -> ProblemType.UNAVAILABLE;
            default -> typeOfCode(error.code(), kind);
        };
    }

    private static ProblemType typeOfCode(int code, ErrorKind kind) {
        return switch (code) {
            case 4000, 4510 ->
                switch (kind) {
                    case MESSAGE_NOT_FOUND -> ProblemType.NOT_FOUND;
                    case REVISION_MISMATCH -> ProblemType.PRECONDITION_FAILED;
                    default -> ProblemType.INVALID_REQUEST;
                };
            case 4100 -> ProblemType.UNAUTHENTICATED;
            case 4400, 4470 -> ProblemType.TOO_LARGE;
            case 4410 -> ProblemType.STORAGE_FULL;
            case 4420, 4480, 6070 -> ProblemType.THROTTLED;
            case 4430, 6010, 6020 -> ProblemType.LEASE_ENDED;
            case 4440 -> ProblemType.NOT_FOUND;
            case 4450, 4500 -> ProblemType.LIMIT_REACHED;
            case 4460 -> ProblemType.ALREADY_EXISTS;
            case 4490, 6050 -> ProblemType.CONFLICT;
            case 6000 -> typeOfFailure(kind);
            case 6030 -> ProblemType.NO_MATCHING_SUBSCRIPTION;
            case 6040 -> ProblemType.UNAVAILABLE;
            // Receives handle "no message" themselves. For any other action it means that the request was canceled.
            case 7000 -> ProblemType.OUTCOME_UNKNOWN;
            default -> ProblemType.INTERNAL_ERROR;
        };
    }

    /** CMQ has one code for all failures of the server, so only their kinds tell them apart. */
    private static ProblemType typeOfFailure(ErrorKind kind) {
        return switch (kind) {
            case UNAVAILABLE -> ProblemType.UNAVAILABLE;
            case DISK_FULL -> ProblemType.STORAGE_FULL;
            case LEADER_LOST -> ProblemType.OUTCOME_UNKNOWN;
            default -> ProblemType.INTERNAL_ERROR;
        };
    }

    /** Replaces the texts of CMQ that have mistakes or describe its wire format. */
    private static String summaryOf(CmqError error, Map<String, String> names) {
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
                yield renamed(
                        CAMEL_CASE_NAME, text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1), names);
            }
        };
    }

    private static String renamed(Pattern name, String text, Map<String, String> names) {
        return name.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        names.getOrDefault(found.group(), AttributeSchemas.restName(found.group()))));
    }
}
