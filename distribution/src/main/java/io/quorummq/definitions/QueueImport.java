/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.core.CmqError;
import io.quorummq.core.Limits;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.feature.management.MessageSelector;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.Attribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.definitions.Import.Turn;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.queue.AttributeParams;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.core.SimpleString;

/**
 * Plans the import of a queue. A new queue is declared in the same way as through JMS, so it has only the limits that
 * the file specifies.
 */
record QueueImport(Import plan, CmqClient client, boolean mayCostMessages) {
    static final String DEAD_LETTER_QUEUE = "deadLetterQueue";

    private static final int NAME_LENGTH_MAX = 1000;

    /** Returns the default values of the members that a file may omit. */
    static Map<String, Object> defaults(String name) {
        return Map.of("kind", "queue", "address", name, "nonDestructive", 0, "exclusive", 0, "maxConsumers", -1);
    }

    static void checkName(String name) {
        if (name.length() > NAME_LENGTH_MAX
                || name.contains("::")
                || InternalQueues.of(SimpleString.of(name)).isPresent()) {
            throw new IllegalArgumentException("invalid name: it must have at most " + NAME_LENGTH_MAX
                    + " characters, must not contain ::, and must not be one of the broker's internal names");
        }
    }

    /** Fails unless the queue is visible to the CMQ API. */
    static void requireOfCmq(Definition queue) {
        var whole = queue.over(defaults(queue.name()));
        if (!QueueName.isValid(queue.name())
                || !whole.text("kind").equals("queue")
                || !whole.text("address").equals(queue.name())
                || whole.has("lastValueKey")) {
            throw new IllegalArgumentException(
                    "this requires a plain queue with a valid CMQ name, which " + queue.name() + " is not");
        }
    }

    void decide(Definition queue) {
        var fixed = queue.members().keySet().stream()
                .filter(name -> !Section.ATTRIBUTES.contains(name))
                .toList();
        var present = plan.present(queue).map(found -> found.over(defaults(queue.name())));
        if (present.isPresent()) {
            fixed.forEach(name -> queue.requireSame(name, present.get()));
        } else {
            checkNew(queue);
            plan.call(Turn.QUEUES, "create " + queue, "DeclareQueue", queue.parameters(fixed));
        }
        var changed = present.map(queue::differences)
                .orElseGet(() -> Section.ATTRIBUTES.stream().filter(queue::has).toList());
        if (!changed.isEmpty()) {
            var hasPolicy = checkAttributes(plan.after(Section.QUEUES, queue.name()));
            var cost = present.isPresent() ? cost(queue, changed) : "";
            plan.call(
                    hasPolicy ? Turn.DEAD_LETTER_POLICIES : Turn.ATTRIBUTES,
                    "set " + queue + " " + queue.show(changed) + cost,
                    "SetQueueAttributes",
                    queue.parameters(changed));
        }
    }

    private static void checkNew(Definition queue) {
        var params = new Params(queue.parameters());
        checkName(queue.name());
        checkName(
                params.oneOf("kind", "queue", "subscription").equals("queue")
                        ? queue.text("address")
                        : params.required("address"));
        params.within("maxConsumers", -1, Integer.MAX_VALUE);
        params.text("filter").ifPresent(filter -> MessageSelector.check("filter", filter));
    }

    /** Validates the queue's attributes and returns whether it has a dead-letter policy. */
    private boolean checkAttributes(Definition queue) {
        requireOfCmq(queue);
        var policy = attributes(queue).deadLetterPolicy();
        if (policy.isEmpty()) {
            return false;
        }
        var target = plan.after(Section.QUEUES, policy.get().target().value());
        requireOfCmq(target);
        if (attributes(target).deadLetterPolicy().isPresent() || sources(queue) > 0) {
            throw CmqError.DEAD_LETTER_NESTED.because(DEAD_LETTER_QUEUE, target.name());
        }
        if (sources(target) > Limits.DEFAULT.deadLetterSources()) {
            throw CmqError.DEAD_LETTER_TOO_MANY_SOURCES.because(
                    DEAD_LETTER_QUEUE, target.name(), "at most " + Limits.DEFAULT.deadLetterSources() + " sources");
        }
        return true;
    }

    private static QueueAttributes attributes(Definition queue) {
        return AttributeParams.changes(new Params(queue.parameters())).applyTo(QueueAttributes.UNSET, Limits.DEFAULT);
    }

    private long sources(Definition target) {
        return plan.after(Section.QUEUES).stream()
                .filter(queue -> queue.members().get(Section.POLICY) instanceof Map<?, ?> policy
                        && target.name().equals(policy.get(DEAD_LETTER_QUEUE)))
                .count();
    }

    /**
     * Describes how many messages the change would expire. The preview uses only a retention period, because the
     * dead-letter queue may not exist yet.
     */
    private String cost(Definition queue, List<String> changed) {
        var retention = Attribute.RETENTION.parameter();
        var age = attributes(plan.after(Section.QUEUES, queue.name())).maxAge();
        if (age.isEmpty() || Collections.disjoint(changed, List.of(retention, Section.POLICY))) {
            return "";
        }
        var asked = Map.of(
                retention,
                Long.toString(age.get().toSeconds()),
                Attribute.REWIND.parameter(),
                "0",
                Section.POLICY,
                Definition.NONE);
        var tooOld = client.previewQueueAttributes(queue.name(), asked).join().number("tooOldMsgNum");
        if (tooOld == 0) {
            return "";
        }
        var cost = "at least " + tooOld + " of its messages would expire immediately";
        if (!mayCostMessages) {
            throw new IllegalArgumentException(cost + "; use --yes to allow this");
        }
        return " (" + cost + ")";
    }
}
