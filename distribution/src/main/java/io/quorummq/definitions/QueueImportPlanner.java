/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.core.CmqError;
import io.quorummq.core.Limits;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.feature.management.MessageSelector;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.QualifiedQueue;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueTags;
import io.quorummq.definitions.PlannedChange.ImportPhase;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.queue.AttributeParams;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.SimpleString;

/**
 * Validates a queue in a definitions file and plans the changes that create or update it. A new queue is declared in
 * the same way as through JMS, so it has only the limits that the file specifies.
 */
record QueueImportPlanner(ImportPlan plan, boolean mayCostMessages) {
    static final String DEAD_LETTER_QUEUE = "deadLetterQueue";
    private static final String ACK_TIMEOUT = QueueAttribute.ACK_TIMEOUT.parameter();

    /** Returns the default values of the members that a file may omit. */
    static Map<String, Object> defaults(String name) {
        var defaults = new HashMap<String, Object>(
                Map.of("kind", "queue", "address", name, "nonDestructive", 0, "exclusive", 0, "maxConsumers", -1));
        EnumSet.range(QueueAttribute.ORDERED_GROUPS, QueueAttribute.PLAIN_LEASES)
                .forEach(attribute -> defaults.put(attribute.parameter(), 0));
        defaults.put(QueueTags.PARAMETER, Map.of());
        return defaults;
    }

    static void checkName(String name) {
        if (name.length() > NameRules.LENGTH_MAX
                || name.contains("::")
                || InternalQueues.of(SimpleString.of(name)).isPresent()) {
            throw new IllegalArgumentException("invalid name: it must have at most " + NameRules.LENGTH_MAX
                    + " characters, must not contain ::, and must not be one of the broker's internal names");
        }
    }

    /** Fails unless a dead-letter policy or a subscription can deliver to the queue. */
    static void requireTarget(Definition queue) {
        requireCmqQueue(queue);
        qualified(queue).ifPresent(found -> {
            throw found.invalidTarget("queueName");
        });
    }

    private static void requireCmqQueue(Definition queue) {
        if (!QueueName.isValid(queue.name()) || queue.has("lastValueKey")) {
            throw new IllegalArgumentException(
                    "CMQ attributes, dead-lettering and subscription delivery require a plain queue with a "
                            + "valid name, which " + queue.name() + " is not");
        }
    }

    private static Optional<QualifiedQueue> qualified(Definition queue) {
        var whole = queue.withDefaults(defaults(queue.name()));
        var isMulticast = !whole.text("kind").equals("queue");
        return isMulticast || !whole.text("address").equals(queue.name())
                ? Optional.of(new QualifiedQueue(new QueueName(queue.name()), whole.text("address"), isMulticast))
                : Optional.empty();
    }

    void planChanges(Definition queue) {
        var fixed = queue.members().keySet().stream()
                .filter(name -> !DefinitionSection.ATTRIBUTES.contains(name))
                .toList();
        var present = plan.findExisting(queue).map(found -> found.withDefaults(defaults(queue.name())));
        if (present.isPresent()) {
            fixed.forEach(name -> queue.requireSame(name, present.get()));
        } else {
            checkNew(queue);
            plan.call(ImportPhase.QUEUES, "create " + queue, "DeclareQueue", queue.parameters(fixed));
        }
        var changed = present.map(queue::differences)
                .orElseGet(() ->
                        DefinitionSection.ATTRIBUTES.stream().filter(queue::has).toList());
        if (changed.equals(List.of(ACK_TIMEOUT))) {
            // This is the only attribute that a subscription can have.
            var parameters = queue.parameters(changed);
            var _ = AttributeParams.nativeChanges(parameters); // Validates the value.
            plan.call(ImportPhase.ATTRIBUTES, "set " + queue + " " + queue.show(changed), "SetAckTimeout", parameters);
        } else if (!changed.isEmpty()) {
            var hasPolicy = checkAttributes(plan.afterImport(DefinitionSection.QUEUES, queue.name()));
            var cost = present.isPresent() ? describeExpiry(queue, changed) : "";
            plan.call(
                    hasPolicy ? ImportPhase.DEAD_LETTER_POLICIES : ImportPhase.ATTRIBUTES,
                    "set " + queue + " " + queue.show(changed) + cost,
                    "SetQueueAttributes",
                    queue.parameters(changed));
        }
    }

    private static void checkNew(Definition queue) {
        var params = new RequestParams(queue.parameters());
        checkName(queue.name());
        checkName(
                params.oneOf("kind", "queue", "subscription").equals("queue")
                        ? queue.text("address")
                        : params.required("address"));
        params.within("maxConsumers", -1, Integer.MAX_VALUE);
        params.text("filter").ifPresent(filter -> MessageSelector.check("filter", filter));
    }

    /** Validates the queue's attributes and returns whether it names a dead-letter queue. */
    private boolean checkAttributes(Definition queue) {
        requireCmqQueue(queue);
        qualified(queue).ifPresent(found -> {
            if (found.isMulticast() && !hasCmqId(queue)) {
                throw new IllegalArgumentException(
                        "a subscription can have CMQ attributes only if broker.xml declares it, and " + queue.name()
                                + " is not declared");
            }
            found.requireSupported(attributes(queue));
        });
        var named = attributes(queue).deadLetterQueue();
        if (named.isEmpty()) {
            return false;
        }
        var target = plan.afterImport(DefinitionSection.QUEUES, named.get().value());
        requireTarget(target);
        qualified(queue).ifPresent(found -> found.requireOtherAddress(new QueueName(target.name())));
        if (attributes(target).deadLetterQueue().isPresent() || sources(queue) > 0) {
            throw CmqError.DEAD_LETTER_NESTED.because(DEAD_LETTER_QUEUE, target.name());
        }
        return true;
    }

    private boolean hasCmqId(Definition queue) {
        return plan.findExisting(queue).isPresent()
                && PagedListAction.QUEUES.all(plan.client(), Map.of("queueName", queue.name())).stream()
                        .anyMatch(row -> !row.text("queueId").isEmpty());
    }

    private static QueueAttributes attributes(Definition queue) {
        return AttributeParams.nativeChanges(queue.parameters()).applyTo(QueueAttributes.UNSET, Limits.DEFAULT);
    }

    /** Returns the target of the queue's dead-letter policy. */
    static Optional<String> deadLetterQueueOf(Definition queue) {
        return queue.members().get(DefinitionSection.POLICY) instanceof Map<?, ?> policy
                        && policy.get(DEAD_LETTER_QUEUE) instanceof String target
                ? Optional.of(target)
                : Optional.empty();
    }

    private long sources(Definition target) {
        return plan.afterImport(DefinitionSection.QUEUES).stream()
                .filter(queue ->
                        deadLetterQueueOf(queue).filter(target.name()::equals).isPresent())
                .count();
    }

    /**
     * Describes how many messages the change would expire. The preview uses only a retention period, because the
     * dead-letter queue may not exist yet.
     */
    private String describeExpiry(Definition queue, List<String> changed) {
        var retention = QueueAttribute.RETENTION.parameter();
        var age = attributes(plan.afterImport(DefinitionSection.QUEUES, queue.name()))
                .maxAge();
        if (age.isEmpty() || Collections.disjoint(changed, List.of(retention, DefinitionSection.POLICY))) {
            return "";
        }
        var asked = Map.of(
                retention,
                Long.toString(age.get().toSeconds()),
                QueueAttribute.REWIND.parameter(),
                "0",
                DefinitionSection.POLICY,
                Definition.NONE);
        var tooOld =
                plan.client().previewQueueAttributes(queue.name(), asked).join().number("tooOldMsgNum");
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
