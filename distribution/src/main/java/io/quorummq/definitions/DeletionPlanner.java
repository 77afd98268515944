/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.definitions.PlannedChange.ImportPhase;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Plans to delete the queues, topics and subscriptions that the lists of a definitions file lack. A list that the file
 * does not have deletes nothing, and what the configuration needs is kept.
 */
record DeletionPlanner(ImportPlan plan) {
    void planDeletions() {
        var subscriptions = missing(DefinitionSection.SUBSCRIPTIONS);
        var queues = missing(DefinitionSection.QUEUES);
        var topics = missing(DefinitionSection.TOPICS);
        ImportPlan.BUILT_IN_QUEUES.forEach(queues::remove);
        for (var queue : remaining(DefinitionSection.QUEUES, queues)) {
            QueueImportPlanner.deadLetterQueueOf(queue).ifPresent(target -> requireKept(queue, queues.get(target)));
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
            var isSource = QueueImportPlanner.deadLetterQueueOf(queue).isPresent();
            remove(
                    "delete",
                    queue,
                    isSource ? ImportPhase.DELETED_DEAD_LETTER_SOURCES : ImportPhase.DELETED_QUEUES,
                    "RemoveQueue");
        }
        topics.values().forEach(topic -> remove("delete", topic, ImportPhase.DELETED_TOPICS, "DeleteTopic"));
    }

    /** Adds what the deletion of the tenant needs. Its built-in queues go with it, but must have no messages by then. */
    void planEmptyTenant() {
        // The subscribers are disconnected by then, because their users are deleted first.
        plan.present().all(DefinitionSection.TOPICS).stream()
                .filter(topic -> ownerOf(topic) == Usage.Owner.SUBSCRIBER)
                .forEach(topic -> remove("delete", topic, ImportPhase.DELETED_TOPICS, "DeleteTopic"));
        for (var section : List.of(DefinitionSection.QUEUES, DefinitionSection.TOPICS)) {
            plan.present().all(section).stream()
                    .filter(one -> ownerOf(one) == Usage.Owner.CONFIGURATION
                            && !ImportPlan.BUILT_IN_QUEUES.contains(one.name()))
                    .forEach(one -> plan.reject(
                            one, "the tenant cannot be deleted while broker.xml or the live settings name this"));
        }
        for (var name : ImportPlan.BUILT_IN_QUEUES) {
            plan.present()
                    .find(DefinitionSection.QUEUES, name)
                    .filter(queue -> plan.present().usageOf(queue).messages() > 0)
                    .ifPresent(queue -> remove("purge", queue, ImportPhase.DELETED_QUEUES, "PurgeQueue"));
        }
    }

    private Map<String, Definition> missing(DefinitionSection section) {
        var missing = new LinkedHashMap<String, Definition>();
        if (plan.wanted().has(section)) {
            plan.present().all(section).forEach(one -> missing.put(one.name(), one));
            plan.wanted().all(section).forEach(one -> missing.remove(one.name()));
        }
        missing.values().removeIf(one -> ownerOf(one) != Usage.Owner.DEFINITIONS);
        return missing;
    }

    private Usage.Owner ownerOf(Definition present) {
        return plan.present().usageOf(present).owner();
    }

    private List<Definition> remaining(DefinitionSection section, Map<String, Definition> deleted) {
        return plan.afterImport(section).stream()
                .filter(one -> !deleted.containsKey(one.name()))
                .toList();
    }

    private void requireKept(Definition referrer, @Nullable Definition deleted) {
        if (deleted != null) {
            plan.reject(referrer, "it refers to " + deleted + ", which would be deleted because the file lacks it");
        }
    }

    private void remove(String verb, Definition object, ImportPhase turn, String action) {
        var messages = plan.present().usageOf(object).messages();
        var loss = messages == 0 ? "" : " with " + messages + (messages == 1 ? " message" : " messages");
        plan.call(turn, verb + " " + object + loss, action, object.parameters(List.of()));
    }
}
