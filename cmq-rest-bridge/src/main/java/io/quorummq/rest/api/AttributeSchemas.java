/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.choice;
import static io.quorummq.rest.api.Field.flag;
import static io.quorummq.rest.api.Field.freeObject;
import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.number;
import static io.quorummq.rest.api.Field.object;
import static io.quorummq.rest.api.Field.text;
import static io.quorummq.rest.api.Field.texts;

import io.quorummq.core.queue.QueueTags;
import java.util.Map;
import java.util.TreeMap;

/** The attributes of queues, topics, subscriptions and tenants. Commands and definitions files accept these names too. */
public final class AttributeSchemas {

    private static final String POLICY_QUEUE = "deadLetterPolicy.queue";

    private static final Schema RATES = Schema.of(
            integer("maxRequestsPerSecond").as("maxQps").removable(),
            integer("maxBytesPerSecond").as("maxBps").removable());

    private static final Schema DEAD_LETTER_POLICY = Schema.of(
            text("queue").as("deadLetterQueueName"),
            integer("maxReceiveCount"),
            integer("maxAgeSeconds").as("maxTimeToLive"));

    static final Schema QUEUE = Schema.of(
                    integer("visibilityTimeout"),
                    integer("waitSeconds").as("pollingWaitSeconds"),
                    integer("maxMessages").as("maxMsgHeapNum").removable(),
                    integer("maxMessageBytes").as("maxMsgSize").removable(),
                    integer("retentionSeconds").as("msgRetentionSeconds").removable(),
                    integer("rewindSeconds"))
            .and(RATES)
            .and(
                    flag("trace"),
                    flag("orderedGroups"),
                    flag("groupBatches"),
                    integer("defaultDelaySeconds").removable(),
                    flag("timedDeduplication"),
                    flag("contentDeduplication"),
                    flag("groupDeduplication"),
                    flag("lateDeletes"),
                    flag("plainLeases"),
                    freeObject("tags").as(QueueTags.PARAMETER).removable(),
                    integer("ackTimeoutSeconds").removable(),
                    integer("retryDelayMillis").removable(),
                    number("retryMultiplier").removable(),
                    integer("maxRetryDelayMillis").removable(),
                    number("retryJitter").removable(),
                    object("deadLetterPolicy", DEAD_LETTER_POLICY).removable());

    static final Schema TOPIC_CHANGES = Schema.of(integer("maxMessageBytes").as("maxMsgSize"), flag("trace"));
    static final Schema TOPIC = TOPIC_CHANGES.and(choice("filterType", Map.of("tags", "1", "routingKey", "2")));

    static final Field TAGS = texts("filterTags").as("filterTag");
    static final Field KEYS = texts("bindingKeys").as("bindingKey");
    static final Schema PUSH = Schema.of(
            text("retryPolicy").as("notifyStrategy"),
            text("contentFormat").as("notifyContentFormat"),
            text("deadLetterQueue").as("deadLetterQueueName").removable(),
            flag("ordered"),
            flag("includeMetadata"));

    static final Schema TENANT = RATES.and(
            integer("maxQueues").removable(),
            integer("maxTopics").removable(),
            integer("maxSubscriptions").removable(),
            integer("maxConnections").removable(),
            integer("maxLeased").removable(),
            integer("maxDelayed").removable());

    private static final Map<String, Field> BY_NAME = byName();

    private AttributeSchemas() {}

    /**
     * Returns the CMQ name for the REST name of an attribute in any letter case, and any other name unchanged. The members
     * of a dead-letter policy are named as in {@code deadLetterPolicy.queue}.
     */
    public static String cmqName(String name) {
        var field = BY_NAME.get(name);
        return field == null ? name : field.actionName();
    }

    /** Returns the REST name for the CMQ name of an attribute, and any other name unchanged. */
    public static String restName(String cmqName) {
        return BY_NAME.entrySet().stream()
                .filter(named -> named.getValue().actionName().equals(cmqName)
                        && !named.getValue().name().equals(cmqName))
                .map(Map.Entry::getKey)
                .filter(name -> !name.equals(POLICY_QUEUE))
                .findAny()
                .orElse(cmqName);
    }

    /** Works like {@link #restName} for a queue, whose dead-letter queue is named differently from a subscription's. */
    public static String restNameInQueue(String cmqName) {
        return cmqName.equals(cmqName(POLICY_QUEUE)) ? POLICY_QUEUE : restName(cmqName);
    }

    /** Returns the CMQ form of an attribute's value, such as 2 for the {@code filterType} {@code routingKey}. */
    public static String cmqValue(String name, String value) {
        var field = BY_NAME.get(name);
        return field == null ? value : field.choices().getOrDefault(value, value);
    }

    private static Map<String, Field> byName() {
        var fields = new TreeMap<String, Field>(String.CASE_INSENSITIVE_ORDER);
        for (var field : QUEUE.and(TOPIC).and(PUSH).and(TAGS, KEYS).and(TENANT).fields()) {
            fields.put(field.name(), field);
            field.members().forEach(member -> fields.put(field.name() + "." + member.name(), member));
        }
        return fields;
    }
}
