/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import static java.util.Map.entry;

import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.core.CmqError;
import io.quorummq.rest.api.AttributeSchemas;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Words an error response for a person. CMQ's own texts are fixed, because its SDKs and scripts may compare them. */
final class RejectionText {
    /** CMQ's codes from this value upward denote failures of the server, whose log has the request ID. */
    private static final int FAILURES = 6000;

    private static final Map<CmqError, String> PLAIN = Map.ofEntries(
            entry(CmqError.QUEUE_NAME_FORMAT, "invalid queue name"),
            entry(CmqError.TOPIC_NAME_FORMAT, "invalid topic name"),
            entry(CmqError.SUBSCRIPTION_NAME_FORMAT, "invalid subscription name"),
            entry(CmqError.PARAMETERS_ERROR, "invalid request"),
            entry(CmqError.EMPTY_BODY, "the message body is empty"),
            entry(CmqError.UNKNOWN_ACTION, "this node or its leader is older than this command"),
            entry(CmqError.OUT_OF_RANGE, "%s is out of range"),
            entry(CmqError.WRONG_TYPE, "%s has an invalid value"),
            entry(CmqError.BATCH_SIZE, "the batch is too large"),
            entry(CmqError.TAGS, "invalid tags"),
            entry(CmqError.TOO_MANY_FILTER_TAGS, "too many tags"),
            entry(CmqError.TOO_MANY_BINDING_KEYS, "too many binding keys"),
            entry(CmqError.MISSING_PARAMETER, "%s is required"),
            entry(CmqError.SECRET_ID_UNKNOWN, "the user does not exist"),
            entry(CmqError.AUTHENTICATION_FAILED, "the key is wrong, or this machine's clock differs from the node's"),
            entry(CmqError.NO_PERMISSION, "permission denied"),
            entry(CmqError.RECEIPT_HANDLE_FORMAT, "invalid receipt handle"),
            entry(CmqError.ENDPOINT_FORMAT, "invalid endpoint"),
            entry(CmqError.ENDPOINT_HAS_BLANKS, "the endpoint contains spaces"),
            entry(CmqError.REWIND_TIME, "the queue cannot be rewound to that time"),
            entry(CmqError.REWIND_OVER_RETENTION, "the rewind window is longer than the retention or 15 days"),
            entry(CmqError.REWIND_OFF, "the queue retains no consumed messages"),
            entry(CmqError.LACKS_ROUTING_KEY, "the topic requires a routing key"),
            entry(CmqError.LACKS_BINDING_KEY, "the topic requires a binding key"),
            entry(CmqError.DEAD_LETTER_PARAMETERS, "invalid dead-letter policy"),
            entry(CmqError.DEAD_LETTER_QUEUE_NOT_FOUND, "the dead-letter queue does not exist"),
            entry(CmqError.DEAD_LETTER_NESTED, "a dead-letter queue cannot have a dead-letter queue"),
            entry(CmqError.DEAD_LETTER_TARGET_IN_USE, "the queue is the dead-letter queue of another"),
            entry(CmqError.DEAD_LETTER_LACKS_QUEUE, "the dead-letter policy names no queue"),
            entry(CmqError.DEAD_LETTER_LACKS_POLICY, "the dead-letter policy needs one limit, of attempts or of age"),
            entry(CmqError.MESSAGE_TOO_LARGE, "the message is too large"),
            entry(CmqError.TOO_MANY_MESSAGES, "the message was not accepted"),
            entry(CmqError.THROTTLED, "the request was throttled"),
            entry(CmqError.QUEUE_NOT_FOUND, "the queue does not exist"),
            entry(CmqError.TOPIC_NOT_FOUND, "the topic does not exist"),
            entry(CmqError.SUBSCRIPTION_NOT_FOUND, "the subscription does not exist"),
            entry(CmqError.QUEUE_EXISTS, "the name is already in use, possibly in another letter case"),
            entry(CmqError.TOPIC_EXISTS, "the name is already in use, possibly in another letter case"),
            entry(CmqError.SUBSCRIPTION_EXISTS, "the topic already has a subscription with this name"),
            entry(CmqError.TOPIC_HAS_SUBSCRIPTIONS, "the topic still has subscriptions"),
            entry(CmqError.NOBODY_MATCHES, "no subscription matches the message"));

    /** Matches the words that can be the name of an attribute, but not a value. */
    private static final Pattern ATTRIBUTE = Pattern.compile("(?<![=\\w.-])[a-z]+[A-Z]\\w*");

    private RejectionText() {}

    /**
     * Returns the error in plain English, followed by CMQ's code.
     *
     * @param words the command line, whose attribute names are repeated. Others are named as in the REST API.
     * @param advice an explanation to append, without the part that repeats the error
     */
    static String of(CmqErrorResponseException rejection, List<String> words, String advice) {
        var plain = inPlainEnglish(rejection);
        var text = ATTRIBUTE
                .matcher(plain)
                .replaceAll(found -> Matcher.quoteReplacement(nameOf(found.group(), rejection.action(), words)));
        var more = Stream.of(advice.split("[;:] ", 0))
                .filter(part -> !part.isEmpty() && !plain.startsWith(part))
                .map(part -> "; " + part)
                .collect(Collectors.joining());
        return "quorummq: " + text + more + "; code " + rejection.code()
                + (rejection.code() < FAILURES ? "" : ", request ID " + rejection.requestId());
    }

    private static String nameOf(String cmqName, String action, List<String> words) {
        return words.stream()
                .map(word -> word.substring(0, Math.max(0, word.indexOf('='))))
                .filter(typed -> AttributeSchemas.cmqName(typed).equals(cmqName))
                .findFirst()
                .orElseGet(() -> action.contains("Queue")
                        ? AttributeSchemas.restNameInQueue(cmqName)
                        : AttributeSchemas.restName(cmqName));
    }

    private static String inPlainEnglish(CmqErrorResponseException rejection) {
        var text = rejection.text();
        for (var plain : PLAIN.entrySet()) {
            var error = plain.getKey();
            if (error.code() == rejection.code() && error.moduleCode() == rejection.moduleCode()) {
                var known = Pattern.compile(Pattern.quote(error.text()).replace("%s", "\\E(\\S+)\\Q"))
                        .matcher(text);
                if (known.lookingAt()) {
                    return plain.getValue().replace("%s", known.groupCount() == 0 ? "" : known.group(1))
                            + text.substring(known.end());
                }
            }
        }
        return text;
    }
}
