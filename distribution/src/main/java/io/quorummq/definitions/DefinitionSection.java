/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueTags;
import io.quorummq.core.tenant.Quota;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The sections of a definitions file and the members that their entries may have. Members are named after the
 * parameters of the HTTP API.
 */
enum DefinitionSection {
    QUEUES("queue", "queueName", "kind address filter lastValueKey nonDestructive exclusive maxConsumers"),
    TOPICS("topic", "topicName", "filterType maxMsgSize trace"),
    SUBSCRIPTIONS(
            "subscription",
            "topicName subscriptionName",
            "protocol endpoint filterTag bindingKey notifyStrategy notifyContentFormat deadLetterQueueName"
                    + " ordered includeMetadata signed signatureKey owner"),
    USERS("user", "secretId", "roles secretKey olderKey near"),
    TENANTS(
            "tenant",
            "tenantName",
            "spread " + Stream.of(Quota.values()).map(Quota::parameter).collect(Collectors.joining(" ")));

    /** The sections that describe the objects of one tenant. */
    static final List<DefinitionSection> OF_A_TENANT = List.of(QUEUES, TOPICS, SUBSCRIPTIONS, USERS);

    static final String POLICY = "deadLetterPolicy";

    /** The CMQ attributes of a queue. */
    static final List<String> ATTRIBUTES = Stream.concat(
                    Stream.of(QueueAttribute.values()).map(QueueAttribute::parameter),
                    Stream.of(POLICY, QueueTags.PARAMETER))
            .toList();

    private final String noun;
    private final String keys;
    private final String others;

    DefinitionSection(String noun, String keys, String others) {
        this.noun = noun;
        this.keys = keys;
        this.others = others;
    }

    String noun() {
        return noun;
    }

    /** Returns the section's name in the file. */
    String plural() {
        return noun + "s";
    }

    /** Returns the members that identify an entry. */
    List<String> keys() {
        return List.of(keys.split(" "));
    }

    List<String> members() {
        return Stream.concat(
                        Stream.of((keys + " " + others).split(" ")),
                        this == QUEUES ? ATTRIBUTES.stream() : Stream.empty())
                .toList();
    }
}
