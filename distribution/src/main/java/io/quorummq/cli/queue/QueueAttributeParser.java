/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.AttributeParser;
import io.quorummq.core.CmqException;
import io.quorummq.core.Limits;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueTags;
import io.quorummq.rest.action.queue.AttributeParams;
import io.quorummq.rest.api.AttributeSchemas;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Parses the attributes that can be set on a queue, given on the command line as {@code NAME=VALUE}. */
final class QueueAttributeParser {
    private static final String NONE = "none";
    private static final String POLICY = "deadLetterPolicy";
    /** The individual members of the dead-letter policy. */
    private static final List<String> OF_POLICY =
            List.of("deadLetterQueueName", "policy", "maxReceiveCount", "maxTimeToLive");

    private static final AttributeParser WORDS = new AttributeParser(
            "a queue",
            Stream.of(
                            Arrays.stream(QueueAttribute.values()).map(QueueAttribute::parameter),
                            Stream.of(POLICY, QueueTags.PARAMETER),
                            OF_POLICY.stream())
                    .flatMap(names -> names)
                    .toList(),
            List.of(),
            AttributeSchemas::restNameInQueue);

    private QueueAttributeParser() {}

    /** Parses queue attributes as described for {@link AttributeParser#parse}. */
    static Map<String, String> parse(CommandLine command, List<String> words) {
        var attributes = WORDS.parse(command, words);
        // As in the REST API, the kind of a dead-letter policy follows from its limit.
        Predicate<String> isSet = name -> !attributes.getOrDefault(name, NONE).equalsIgnoreCase(NONE);
        var isByAge = isSet.test("maxTimeToLive");
        if (isByAge != isSet.test("maxReceiveCount")) {
            attributes.putIfAbsent("policy", isByAge ? "1" : "0");
        }
        return attributes;
    }

    /** Parses the condition of {@code --where}. */
    static QueueSelector parseSelector(CommandLine command, String word) {
        var given = parseChanges(command, List.of(word), false);
        var attribute = Arrays.stream(QueueAttribute.values())
                .filter(known -> given.containsKey(known.parameter()))
                .findFirst()
                .orElseThrow(() -> new ParameterException(
                        command,
                        "--where " + word + " is not supported; allowed: any attribute but tags and " + POLICY));
        try {
            var attributes = AttributeParams.nativeChanges(given).applyTo(QueueAttributes.UNSET, Limits.DEFAULT);
            return new QueueSelector(attribute, attribute.of(attributes));
        } catch (CmqException e) {
            throw new ParameterException(command, "--where: " + e.message(), e);
        }
    }

    /**
     * Parses attribute changes for an existing queue. An attribute with an empty value is removed, which the HTTP API
     * expresses as "none".
     *
     * @param noLimits whether to remove all limits for which no value is given
     */
    static Map<String, String> parseChanges(CommandLine command, List<String> words, boolean noLimits) {
        var changes = parse(command, words);
        for (var change : changes.entrySet()) {
            if (change.getValue().isEmpty()) {
                if (OF_POLICY.contains(change.getKey())) {
                    throw new ParameterException(
                            command,
                            AttributeSchemas.restNameInQueue(change.getKey()) + " has no value; use " + POLICY
                                    + "=none to remove the whole policy");
                }
                change.setValue(NONE);
            }
        }
        if (noLimits) {
            Arrays.stream(QueueAttribute.values())
                    .filter(QueueAttribute::isLimit)
                    .forEach(limit -> changes.putIfAbsent(limit.parameter(), NONE));
        }
        if (changes.isEmpty()) {
            throw new ParameterException(command, "Missing required parameter: 'NAME=VALUE'");
        }
        return changes;
    }
}
