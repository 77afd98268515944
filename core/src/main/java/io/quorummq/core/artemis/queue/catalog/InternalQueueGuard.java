/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.artemis.extension.InternalQueues;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.jspecify.annotations.Nullable;

/**
 * Prevents clients from consuming from or deleting the broker's internal queues, regardless of their permissions.
 * Artemis checks permissions on the queue's address, which can be a client's topic.
 */
public final class InternalQueueGuard implements ActiveMQServerConsumerPlugin, ActiveMQServerQueuePlugin {
    @Override
    public void beforeCreateConsumer(
            long consumerId,
            QueueBinding binding,
            @Nullable SimpleString filter,
            boolean browseOnly,
            boolean supportLargeMessage)
            throws ActiveMQException {
        rejectIfInternal(binding.getQueue().getName());
    }

    /** Rejects deletion by a client. Deletions by the broker itself have no session. */
    @Override
    public void beforeDestroyQueue(
            Queue queue,
            @Nullable SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress)
            throws ActiveMQException {
        if (session != null) {
            rejectIfInternal(queue.getName());
        }
    }

    private static void rejectIfInternal(SimpleString queue) throws ActiveMQException {
        var own = InternalQueues.of(queue);
        if (own.isPresent()) {
            throw new ActiveMQSecurityException("queue " + queue + " is an internal queue of the broker, used for "
                    + own.get().content());
        }
    }
}
