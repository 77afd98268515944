/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqException;
import io.quorummq.core.Limits;
import io.quorummq.core.json.Json;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.AttributeRanges;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.queue.QueueTags;
import io.quorummq.core.tenant.TenantName;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Maps the attributes of an SQS queue to ours. */
final class QueueSettings {
    static final String FIFO_SUFFIX = ".fifo";
    static final String NO_POLICIES =
            "IAM policies are not supported; grant permissions with roles, as 'quorummq user' does";

    private static final String FIFO = "FifoQueue";
    private static final String CONTENT = "ContentBasedDeduplication";
    private static final String SCOPE = "DeduplicationScope";
    private static final String THROUGHPUT = "FifoThroughputLimit";
    private static final String REDRIVE = "RedrivePolicy";
    private static final String ALLOW = "RedriveAllowPolicy";
    private static final String SSE = "SqsManagedSseEnabled";
    private static final String PER_GROUP = "perMessageGroupId";
    private static final String NO_ENCRYPTION =
            "Encryption by queue is not supported; encrypt the nodes' disks instead";
    private static final int RETENTION_SECONDS_DEFAULT = 345_600;

    private record Range(QueueAttribute attribute, int min, int max) {}

    private static final Map<String, Range> NUMBERS = new TreeMap<>(Map.of(
            "VisibilityTimeout", new Range(QueueAttribute.VISIBILITY_TIMEOUT, 0, LeaseActions.VISIBILITY_SECONDS_MAX),
            "ReceiveMessageWaitTimeSeconds", new Range(QueueAttribute.POLLING_WAIT, 0, ReceiveAction.WAIT_SECONDS_MAX),
            "MaximumMessageSize",
                    new Range(QueueAttribute.MAX_MESSAGE_BYTES, Limits.MESSAGE_BYTES_MIN, SendActions.BYTES_MAX),
            "MessageRetentionPeriod", new Range(QueueAttribute.RETENTION, 60, 1_209_600),
            "DelaySeconds", new Range(QueueAttribute.DEFAULT_DELAY, 0, SendActions.DELAY_SECONDS_MAX)));

    /** The attributes that a queue may lack. */
    static final Set<String> OPTIONAL = Set.of(
            FIFO,
            CONTENT,
            SCOPE,
            THROUGHPUT,
            REDRIVE,
            ALLOW,
            "Policy",
            "KmsMasterKeyId",
            "KmsDataKeyReusePeriodSeconds");

    private final boolean isFifo;
    private final TenantName tenant;
    private final SortedMap<String, String> tags;
    private AttributeChanges changes;
    private boolean isScopeGroup;

    /** Begins to add changes to the given ones. */
    QueueSettings(AttributeChanges changes, QueueAttributes current, boolean isFifo, TenantName tenant) {
        this.changes = changes;
        this.isFifo = isFifo;
        this.tenant = tenant;
        this.tags = new TreeMap<>(current.tags().values());
        this.isScopeGroup = QueueAttribute.GROUP_DEDUPLICATION.isOn(current);
    }

    static boolean isFifo(QueueRecord queue) {
        return queue.name().value().endsWith(FIFO_SUFFIX)
                && QueueAttribute.ORDERED_GROUPS.isOn(queue.attributes())
                && QueueAttribute.TIMED_DEDUPLICATION.isOn(queue.attributes());
    }

    /** Returns whether the attributes of a new queue ask for a FIFO queue. */
    static boolean asksForFifo(SqsInput attributes) {
        return attributes.text(FIFO).filter(value -> isTrue(FIFO, value)).isPresent();
    }

    /** Returns SQS's defaults. */
    static AttributeChanges ofNewQueue(boolean isFifo, Limits limits) {
        var changes = AttributeChanges.none()
                .without(QueueAttribute.MAX_MESSAGES)
                .with(QueueAttribute.RETENTION, RETENTION_SECONDS_DEFAULT)
                .with(QueueAttribute.MAX_MESSAGE_BYTES, limits.messageBytes())
                .with(QueueAttribute.LATE_DELETES, 1)
                .with(QueueAttribute.PLAIN_LEASES, 1);
        return !isFifo
                ? changes
                : changes.with(QueueAttribute.ORDERED_GROUPS, 1)
                        .with(QueueAttribute.GROUP_BATCHES, 1)
                        .with(QueueAttribute.TIMED_DEDUPLICATION, 1);
    }

    AttributeChanges changes() {
        return changes.with(new QueueTags(tags));
    }

    QueueSettings tag(SqsInput added) {
        added.asTexts().forEach((key, value) -> tags.put(usersTag(key), value));
        return this;
    }

    QueueSettings untag(List<String> keys) {
        keys.forEach(key -> tags.remove(usersTag(key)));
        return this;
    }

    private static String usersTag(String key) {
        if (key.startsWith(QueueTags.SQS_PREFIX)) {
            throw SqsError.INVALID_PARAMETER_VALUE.because(
                    "Tags", key, "keys that do not begin with " + QueueTags.SQS_PREFIX);
        }
        return key;
    }

    QueueSettings set(SqsInput attributes) {
        attributes.asTexts().forEach(this::set);
        if (!isScopeGroup
                && attributes.text(THROUGHPUT).filter(PER_GROUP::equals).isPresent()) {
            throw SqsError.INVALID_ATTRIBUTE_VALUE.because(
                    THROUGHPUT, PER_GROUP, "only with " + SCOPE + "=messageGroup");
        }
        return this;
    }

    private void set(String name, String value) {
        switch (name) {
            case FIFO -> {
                if (isTrue(name, value)) {
                    requireFifo(name);
                }
                require(isTrue(name, value) || !isFifo, name, value, "true, because a queue keeps its type");
            }
            case CONTENT -> {
                if (isFifo || isTrue(name, value)) {
                    setOfFifo(name, QueueAttribute.CONTENT_DEDUPLICATION, isTrue(name, value));
                }
            }
            case SCOPE -> {
                isScopeGroup = isSecond(name, value, "queue", "messageGroup");
                setOfFifo(name, QueueAttribute.GROUP_DEDUPLICATION, isScopeGroup);
            }
            case THROUGHPUT -> {
                requireFifo(name);
                note(name, isSecond(name, value, "perQueue", PER_GROUP) ? value : "");
            }
            case REDRIVE ->
                changes = value.isEmpty()
                        ? changes.withoutDeadLetterPolicy()
                        : changes.with(redrivePolicy(value), AttributeRanges.NATIVE);
            case ALLOW -> {
                supports(
                        value.isEmpty() || json(name, value).members().equals(Map.of("redrivePermission", "allowAll")),
                        name,
                        "Only the redrivePermission allowAll is supported; a user needs the permission to send to a dead-letter queue in order to name it");
                note(name, value.isEmpty() ? "" : "{\"redrivePermission\":\"allowAll\"}");
            }
            case "Policy" -> supports(value.isEmpty(), name, NO_POLICIES);
            case "KmsMasterKeyId" -> supports(value.isEmpty(), name, NO_ENCRYPTION);
            case "KmsDataKeyReusePeriodSeconds" ->
                supports(value.equals("300"), name, NO_ENCRYPTION); // Tools send this default.
            case SSE -> supports(!isTrue(name, value), name, NO_ENCRYPTION);
            default -> {
                var range = NUMBERS.get(name);
                if (range == null) {
                    throw SqsError.INVALID_ATTRIBUTE_NAME.because(
                            "Attributes",
                            name,
                            String.join(", ", NUMBERS.keySet()) + ", " + REDRIVE + " and those of FIFO queues");
                }
                changes = changes.with(
                        range.attribute(), number(name, value, range.min(), range.max()), AttributeRanges.NATIVE);
            }
        }
    }

    private void setOfFifo(String name, QueueAttribute flag, boolean isOn) {
        requireFifo(name);
        changes = changes.with(flag, isOn ? 1 : 0);
    }

    private void requireFifo(String name) {
        if (!isFifo) {
            throw SqsError.INVALID_ATTRIBUTE_NAME.explained("Only a FIFO queue has the attribute " + name);
        }
    }

    /** Stores an attribute that changes nothing here, because Terraform waits until it can read it back. */
    private void note(String name, String value) {
        tags.compute(QueueTags.SQS_PREFIX + name, (_, _) -> value.isEmpty() ? null : value);
    }

    private DeadLetterPolicy redrivePolicy(String text) {
        var policy = json(REDRIVE, text).members();
        require(
                policy.keySet().equals(Set.of("deadLetterTargetArn", "maxReceiveCount")),
                REDRIVE,
                text,
                "the members deadLetterTargetArn and maxReceiveCount");
        var target = SqsNames.nameInArn("deadLetterTargetArn", String.valueOf(policy.get("deadLetterTargetArn")));
        if (target.endsWith(FIFO_SUFFIX) != isFifo) {
            throw SqsError.INVALID_PARAMETER_VALUE.because(
                    "deadLetterTargetArn",
                    target,
                    isFifo ? "a FIFO queue, like the source" : "a standard queue, like the source");
        }
        return DeadLetterPolicy.byReceiveCount(
                new QueueName(tenant, target),
                number("maxReceiveCount", String.valueOf(policy.get("maxReceiveCount")), 1, 1000));
    }

    private static SqsInput json(String name, String text) {
        try {
            return SqsInput.parse(text.getBytes(StandardCharsets.UTF_8));
        } catch (CmqException notJson) {
            throw SqsError.INVALID_ATTRIBUTE_VALUE.because(name, text, "a JSON object");
        }
    }

    private static int number(String name, String value, int min, int max) {
        var number = value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : -1;
        require(number >= min && number <= max, name, value, min + " to " + max);
        return number;
    }

    private static boolean isTrue(String name, String value) {
        return isSecond(name, value.toLowerCase(Locale.ROOT), "false", "true");
    }

    private static boolean isSecond(String name, String value, String first, String second) {
        require(value.equals(first) || value.equals(second), name, value, first + " or " + second);
        return value.equals(second);
    }

    private static void require(boolean holds, String name, String value, String allowed) {
        if (!holds) {
            throw SqsError.INVALID_ATTRIBUTE_VALUE.because(name, value, allowed);
        }
    }

    private static void supports(boolean holds, String name, String alternative) {
        if (!holds) {
            throw SqsError.UNSUPPORTED_OPERATION.explained(name + ": " + alternative);
        }
    }

    /** Returns all attributes of the queue. A limit that is not set appears as the highest that SQS knows. */
    static Map<String, String> describe(CmqQueue view, SqsNames names) {
        var queue = view.queue();
        var attributes = queue.attributes();
        var counts = view.counts();
        var tags = attributes.tags().values();
        var all = new LinkedHashMap<String, String>();
        all.put("QueueArn", names.arn(queue.name().value()));
        all.put("ApproximateNumberOfMessages", Long.toString(counts.active()));
        all.put("ApproximateNumberOfMessagesNotVisible", Long.toString(counts.leased()));
        all.put("ApproximateNumberOfMessagesDelayed", Long.toString(counts.delayed()));
        all.put("CreatedTimestamp", Long.toString(queue.created().getEpochSecond()));
        all.put("LastModifiedTimestamp", Long.toString(queue.modified().getEpochSecond()));
        NUMBERS.forEach((name, range) -> all.put(
                name,
                Long.toString(
                        range.attribute().isEnforced(attributes)
                                ? range.attribute().of(attributes)
                                : range.max())));
        all.put(SSE, "false");
        attributes
                .deadLetterPolicy()
                .filter(policy ->
                        policy.isComplete() && policy.maxReceiveCount().isPresent())
                .ifPresent(policy -> all.put(
                        REDRIVE,
                        Json.text(new TreeMap<>(Map.of(
                                "deadLetterTargetArn",
                                names.arn(policy.target().orElseThrow().value()),
                                "maxReceiveCount",
                                policy.maxReceiveCount().getAsInt())))));
        Optional.ofNullable(tags.get(QueueTags.SQS_PREFIX + ALLOW)).ifPresent(policy -> all.put(ALLOW, policy));
        if (isFifo(queue)) {
            all.put(FIFO, "true");
            all.put(CONTENT, Boolean.toString(QueueAttribute.CONTENT_DEDUPLICATION.isOn(attributes)));
            all.put(SCOPE, QueueAttribute.GROUP_DEDUPLICATION.isOn(attributes) ? "messageGroup" : "queue");
            all.put(THROUGHPUT, tags.getOrDefault(QueueTags.SQS_PREFIX + THROUGHPUT, "perQueue"));
        }
        return all;
    }
}
