/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.definitions.PlannedChange.ImportPhase;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Plans to delete the queues, topics and subscriptions that the lists of a definitions file lack. A list that the file
 * does not have deletes nothing.
 */
record DeletionPlanner(ImportPlan plan) {

    void planDeletions() {
        var subscriptions = missing(DefinitionSection.SUBSCRIPTIONS);
        var queues = missing(DefinitionSection.QUEUES);
        var topics = missing(DefinitionSection.TOPICS);
        ImportPlan.BUILT_IN_QUEUES.forEach(queues::remove);
        for (var queue : remaining(DefinitionSection.QUEUES, queues)) {
            requireKept(queue, queues.get(deadLetterQueueOf(queue)));
            if (queue.text("kind").equals("subscription")) {
                requireKept(queue, topics.get(queue.text("address")));
            }
        }
        for (var subscription : remaining(DefinitionSection.SUBSCRIPTIONS, subscriptions)) {
            var isHttp = subscription.text("protocol").equalsIgnoreCase("http");
            requireKept(subscription, topics.get(subscription.text("topicName")));
            requireKept(subscription, queues.get(subscription.text(isHttp ? "deadLetterQueueName" : "endpoint")));
        }
        subscriptions.values().forEach(one -> remove("delete", one, ImportPhase.DELETED_SUBSCRIPTIONS, "Unsubscribe"));
        for (var queue : queues.values()) {
            var isSource = !deadLetterQueueOf(queue).isEmpty();
            remove(
                    "delete",
                    queue,
                    isSource ? ImportPhase.DELETED_DEAD_LETTER_SOURCES : ImportPhase.DELETED_QUEUES,
                    "RemoveQueue");
        }
        topics.values().forEach(topic -> remove("delete", topic, ImportPhase.DELETED_TOPICS, "DeleteTopic"));
    }

    /** These queues are deleted with their tenant, which must have no messages by then. */
    void planPurgeOfBuiltInQueues() {
        for (var name : ImportPlan.BUILT_IN_QUEUES) {
            plan.present()
                    .find(DefinitionSection.QUEUES, name)
                    .filter(queue -> plan.present().messagesOf(queue) > 0)
                    .ifPresent(queue -> remove("purge", queue, ImportPhase.DELETED_QUEUES, "PurgeQueue"));
        }
    }

    private Map<String, Definition> missing(DefinitionSection section) {
        var missing = new LinkedHashMap<String, Definition>();
        if (plan.wanted().has(section)) {
            plan.present().all(section).forEach(one -> missing.put(one.name(), one));
            plan.wanted().all(section).forEach(one -> missing.remove(one.name()));
        }
        return missing;
    }

    private List<Definition> remaining(DefinitionSection section, Map<String, Definition> deleted) {
        return plan.afterImport(section).stream()
                .filter(one -> !deleted.containsKey(one.name()))
                .toList();
    }

    private static String deadLetterQueueOf(Definition queue) {
        return queue.members().get(DefinitionSection.POLICY) instanceof Map<?, ?> policy
                ? String.valueOf(policy.get(QueueImportPlanner.DEAD_LETTER_QUEUE))
                : "";
    }

    private void requireKept(Definition referrer, @Nullable Definition deleted) {
        if (deleted != null) {
            plan.reject(referrer, "it refers to " + deleted + ", which would be deleted because the file lacks it");
        }
    }

    private void remove(String verb, Definition object, ImportPhase turn, String action) {
        var messages = plan.present().messagesOf(object);
        var loss = messages == 0 ? "" : " with " + messages + (messages == 1 ? " message" : " messages");
        plan.call(turn, verb + " " + object + loss, action, object.parameters(List.of()));
    }
}
