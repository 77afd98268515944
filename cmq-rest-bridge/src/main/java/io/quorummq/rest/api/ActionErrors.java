/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorDetails;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.ErrorSummary;
import io.quorummq.core.message.NameRules;
import io.quorummq.rest.action.Reply;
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
                switch (details.kind()) {
                    case MESSAGE_NOT_FOUND -> "The queue has no such message";
                    case TENANT_IN_USE -> "The tenant is not empty";
                    default -> summaryOf(error, names);
                };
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

    private static String summaryOf(CmqError error, Map<String, String> names) {
        return renamed(CAMEL_CASE_NAME, ErrorSummary.of(error), names);
    }

    private static String renamed(Pattern name, String text, Map<String, String> names) {
        return name.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        names.getOrDefault(found.group(), AttributeSchemas.restName(found.group()))));
    }
}
