/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.tenant.TenantUsage;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.queue.SendRules;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Describes a send to the {@link SendPolicy}, and adapts the policy's decisions to the producer's protocol.
 *
 * @param <E> the exception with which the protocol reports a rejection
 */
public sealed interface Send<E extends Exception> permits ApiSend, ClientSend {
    /** Returns the limits that the queue's CMQ attributes set, if there are any. */
    static Optional<SendRules> rulesOf(@Nullable Queue queue) {
        return queue instanceof GateQueue gate
                ? gate.rules().record().filter(QueueRecord::governed).map(SendRules::of)
                : Optional.empty();
    }

    SimpleString address();

    /** Returns the target queue, or null if the send goes to a topic or its queue is not known. */
    @Nullable
    Queue queue();

    /** Returns the paging store of the address, if it has one. */
    @Nullable
    PagingStore pages();

    /** Returns the {@linkplain #rulesOf limits} of the queue, if there are any. */
    @Nullable
    SendRules rules();

    /** Returns the number of messages that the send adds. */
    int count();

    /** Returns the messages in their stored form. The list is empty if they have not been converted or copied yet. */
    List<Message> messages();

    /** Returns whether the delivery time is in the future. */
    boolean isDelayed();

    /** Works like {@link #isDelayed}, but also recognizes a delay that has not been converted to a time yet. */
    boolean requestsDelay();

    /** Throttles or rejects the producer if the alarm is raised. */
    void applyMemoryAlarm(MemoryAlarmRule alarm) throws E;

    /** Counts the send against the rate limits of its queue and the given tenant, or rejects it. */
    void applyRateLimits(TenantUsage tenant);

    /** Returns the protocol's error for a queue that is being deleted. */
    E deletedError(SimpleString name);

    /** Returns the protocol's error for a full disk. */
    E diskFullError(long freeBytes, String limit);

    /** Returns the protocol's error for any other rejection. */
    E error(CmqException rejection);
}
