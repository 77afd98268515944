/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.tenant.TenantName;
import java.util.Set;

/**
 * The messages that meet all of this; what is empty asks nothing.
 *
 * @param sourceQueue whose dead letters they are
 * @param reason why they are dead letters
 * @param selector as in JMS
 * @param tenant by whose names the source is given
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

    /** Whether it asks for dead letters alone. */
    public boolean namesCause() {
        return !sourceQueue.isEmpty() || !reason.isEmpty();
    }

    public boolean includes(DeadLetter cause) {
        return (sourceQueue.isEmpty() || sourceQueue.equals(tenant.nameOf(cause.sourceQueue())))
                && (reason.isEmpty() || reason.equals(cause.reason()));
    }
}
