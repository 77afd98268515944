/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;

/** Deletes the named queues once, just before or after their next consumer is added. */
public final class QueueDeletingPlugin implements ActiveMQServerPlugin {
    static final Set<String> BEFORE = ConcurrentHashMap.newKeySet();
    static final Set<String> AFTER = ConcurrentHashMap.newKeySet();

    private volatile ActiveMQServer server;

    @Override
    public void registered(ActiveMQServer engine) {
        server = engine;
    }

    @Override
    public void beforeCreateConsumer(
            long id, QueueBinding binding, SimpleString filter, boolean browses, boolean supportsLarge) {
        deleteIfIn(BEFORE, binding.getUniqueName());
    }

    @Override
    public void afterCreateConsumer(ServerConsumer consumer) {
        deleteIfIn(AFTER, consumer.getQueueName());
    }

    private void deleteIfIn(Set<String> names, SimpleString queue) {
        try {
            if (names.remove(queue.toString())) {
                server.destroyQueue(queue, null, false, true);
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
