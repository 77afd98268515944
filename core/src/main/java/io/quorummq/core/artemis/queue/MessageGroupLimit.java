/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.limit.state.ClientStateLimits;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.impl.MessageGroups;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.core.server.impl.SimpleMessageGroups;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.jspecify.annotations.Nullable;

/**
 * Installs {@link LimitedMessageGroups} in a queue when it gets a consumer. Artemis would remember every group until
 * its consumer closes.
 */
public final class MessageGroupLimit implements ActiveMQServerConsumerPlugin {

    private final AtomicLong freeBytes;

    /**
     * Creates the plugin.
     *
     * @param bytesMax the memory limit for the groups of all queues together
     */
    public MessageGroupLimit(long bytesMax) {
        freeBytes = new AtomicLong(bytesMax);
    }

    @Override
    public void beforeCreateConsumer(
            long consumerId,
            QueueBinding binding,
            @Nullable SimpleString selector,
            boolean browseOnly,
            boolean supportLargeMessage) {
        if (binding.getQueue() instanceof QueueImpl queue) {
            synchronized (queue) {
                var groups = (MessageGroups<?>) ArtemisFields.QUEUE_GROUPS.get(queue);
                if (groups instanceof SimpleMessageGroups
                        || (queue.getGroupBuckets() > ClientStateLimits.GROUP_BUCKETS_MAX
                                && !(groups instanceof LimitedMessageGroups))) {
                    MessageGroups<Consumer> limited = new LimitedMessageGroups<>(freeBytes);
                    queue.getGroups().forEach(limited::put);
                    ArtemisFields.QUEUE_GROUPS.set(queue, limited);
                }
            }
        }
    }
}
