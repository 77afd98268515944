/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import io.quorummq.core.tenant.TenantName;

/**
 * Where a message was before it came to its dead-letter queue.
 *
 * @param sourceQueue the queue that gave it up
 * @param reason why it did, in a few words; empty where nobody noted it
 */
public record DeadLetter(String sourceQueue, String reason) {
    /** As this tenant calls the queue. */
    public DeadLetter shownTo(TenantName tenant) {
        return new DeadLetter(tenant.nameOf(sourceQueue), reason);
    }
}
