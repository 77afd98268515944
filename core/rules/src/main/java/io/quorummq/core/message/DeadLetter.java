/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import io.quorummq.core.tenant.TenantName;
import java.util.Optional;

/**
 * The origin of a message in a dead-letter queue.
 *
 * @param sourceQueue the queue from which the message was dead-lettered
 * @param reason a short description of the cause; empty if none was recorded
 * @param lastFailure how the last attempt has failed, if an attempt was the cause
 */
public record DeadLetter(String sourceQueue, String reason, Optional<DeliveryFailure> lastFailure) {
    public DeadLetter(String sourceQueue, String reason) {
        this(sourceQueue, reason, Optional.empty());
    }

    /** Returns a copy that names the source queue as the given tenant does. */
    public DeadLetter withTenantNames(TenantName tenant) {
        return new DeadLetter(tenant.nameOf(sourceQueue), reason, lastFailure);
    }
}
