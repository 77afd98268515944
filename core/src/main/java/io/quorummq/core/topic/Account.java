/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.tenant.TenantName;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Whose topics these are, and what their rules need of his queues. */
public interface Account {
    /** The id of the caller's credential; empty for this process itself, which may do everything. */
    String id();

    /** Whose topics the caller means. */
    default TenantName tenant() {
        return TenantName.DEFAULT;
    }

    /**
     * The queue of this name as it is spelled, to send to it; refuses with 4440/10100 when there is none, and with 4000/10461 when the
     * caller may not send there.
     */
    QueueName target(QueueName name);

    /** Runs a change after all earlier changes of queues and topics. */
    <T> CompletionStage<T> inTurn(Supplier<CompletionStage<T>> change);
}
