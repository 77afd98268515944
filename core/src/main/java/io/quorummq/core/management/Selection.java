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
public record Selection(Set<Long> ids, String sourceQueue, String reason, String selector, TenantName tenant) {
    public static final Selection ALL = new Selection(Set.of(), "", "", "");

    public Selection {
        ids = Set.copyOf(ids);
    }

    public Selection(Set<Long> ids, String sourceQueue, String reason, String selector) {
        this(ids, sourceQueue, reason, selector, TenantName.DEFAULT);
    }

    Selection by(TenantName asking) {
        return new Selection(ids, sourceQueue, reason, selector, asking);
    }

    /** Returns whether the selection is restricted to dead letters. */
    public boolean namesCause() {
        return !sourceQueue.isEmpty() || !reason.isEmpty();
    }

    public boolean includes(DeadLetter cause) {
        return (sourceQueue.isEmpty() || sourceQueue.equals(tenant.nameOf(cause.sourceQueue())))
                && (reason.isEmpty() || reason.equals(cause.reason()));
    }
}
