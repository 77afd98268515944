/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.ListCache;
import io.quorummq.core.Precondition;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.tenant.TenantName;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The caller of a topic operation, together with the queue operations that the topic rules need on its behalf. */
public interface TopicCaller {
    /**
     * Returns the ID of the caller's credential, or an empty string for this process itself, which has all permissions.
     */
    String id();

    /** Returns the tenant whose topics the caller is using. */
    default TenantName tenant() {
        return TenantName.DEFAULT;
    }

    /** Returns whether a CMQ name also stands for a topic or subscription whose name differs only in letter case. */
    default boolean ignoresCase() {
        return true;
    }

    /** Returns the condition under which the caller changes or deletes a topic or subscription. */
    default Precondition precondition() {
        return Precondition.NONE;
    }

    /** Returns the cache for the caller's lists of topics. */
    default ListCache lists() {
        return new ListCache();
    }

    /**
     * Resolves a target queue and returns its name in the exact case. Fails with 4440/10100 if there is no such queue,
     * and with 4000/10461 if the caller may not send to it.
     */
    QueueName target(QueueName name);

    /** Runs a change after all earlier changes of queues and topics. */
    <T> CompletionStage<T> runSequentially(Supplier<CompletionStage<T>> change);
}
