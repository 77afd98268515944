/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.tenant.TenantName;
import java.util.Set;

/**
 * Selects the messages that meet all the given criteria. An empty criterion matches every message.
 *
 * @param sourceQueue the queue from which the messages were dead-lettered
 * @param reason the reason why they were dead-lettered
 * @param selector a JMS selector
 * @param tenant the tenant in whose namespace the source queue is named
 */
public record MessageSelection(Set<Long> ids, String sourceQueue, String reason, String selector, TenantName tenant) {
    public static final MessageSelection ALL = new MessageSelection(Set.of(), "", "", "");

    public MessageSelection {
        ids = Set.copyOf(ids);
    }

    public MessageSelection(Set<Long> ids, String sourceQueue, String reason, String selector) {
        this(ids, sourceQueue, reason, selector, TenantName.DEFAULT);
    }

    MessageSelection withTenant(TenantName asking) {
        return new MessageSelection(ids, sourceQueue, reason, selector, asking);
    }

    /** Returns whether the selection is restricted to dead letters. */
    public boolean isForDeadLetters() {
        return !sourceQueue.isEmpty() || !reason.isEmpty();
    }

    public boolean includes(DeadLetter cause) {
        return (sourceQueue.isEmpty() || sourceQueue.equals(tenant.nameOf(cause.sourceQueue())))
                && (reason.isEmpty() || reason.equals(cause.reason()));
    }
}
