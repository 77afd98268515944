/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.cmq;

import io.quorummq.core.artemis.feature.outbox.OutboxEngine;
import io.quorummq.core.artemis.feature.topic.TopicEngine;
import io.quorummq.core.artemis.queue.catalog.QueueRecords;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the dead-letter policies, subscriptions and outboxes that would deliver into a new tenant. They keep the name of their
 * queue while Artemis has auto-deleted it, so the existing addresses do not show this conflict.
 */
record StoredReferences(QueueRecords queues, TopicEngine topics, OutboxEngine outboxes) {
    /** Describes a reference of the default tenant to a queue whose address the new tenant would own. */
    Optional<String> conflictWith(TenantName tenant) {
        var ofQueues = queues.stored()
                .flatMap(queue -> queue.attributes().deadLetterQueue().stream()
                        .filter(target -> wouldPassTo(tenant, target))
                        .map(target -> "the dead-letter queue " + target + " of queue " + queue.name()));
        var ofSubscriptions = topics.all()
                .flatMap(subscription -> subscription.target().referencedQueue().stream()
                        .filter(queue -> wouldPassTo(tenant, queue))
                        .map(queue -> "the queue " + queue + " of subscription " + subscription.name() + " to topic "
                                + subscription.topic()));
        var ofOutboxes = outboxes.waiting().stream()
                .filter(outbox -> outbox.tenant().isDefault()
                        && TenantName.namedBy(outbox.address()).equals(tenant))
                .map(outbox -> "the messages that wait in the outbox for " + outbox.address());
        return Stream.concat(Stream.concat(ofQueues, ofSubscriptions), ofOutboxes)
                .findFirst();
    }

    private static boolean wouldPassTo(TenantName tenant, QueueName queue) {
        return queue.tenant().isDefault() && TenantName.namedBy(queue.address()).equals(tenant);
    }
}
