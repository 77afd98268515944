/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.memory.BoundedMap;
import java.util.Collections;
import java.util.Set;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerAddressPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPNotFoundException;

/**
 * Remembers deleted temporary queues and prevents their names from being reused for regular queues. Otherwise a reply
 * sent to such a queue would auto-create a queue that nobody reads. The client that owned a temporary queue can still
 * recreate it, as it does when it reconnects.
 */
public final class DeletedTemporaryQueues implements ActiveMQServerQueuePlugin, ActiveMQServerAddressPlugin {
    /** The maximum number of names to remember, about 10 MB. The oldest are evicted first. */
    private static final int NAMES_MAX = 50_000;

    private final Set<SimpleString> names = Collections.newSetFromMap(BoundedMap.fifo(NAMES_MAX));

    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        if (queue.isTemporary() && queue.getName().equals(address)) {
            names.add(address);
        }
    }

    @Override
    public void beforeAddAddress(AddressInfo address, boolean reload) throws ActiveMQException {
        if (!address.isTemporary()) {
            rejectIfDeleted(address.getName());
        }
    }

    @Override
    public void beforeCreateQueue(QueueConfiguration queue) throws ActiveMQException {
        if (queue.isTemporary()) {
            names.remove(queue.getName());
        } else {
            rejectIfDeleted(queue.getAddress());
        }
    }

    private void rejectIfDeleted(SimpleString address) throws ActiveMQException {
        if (names.contains(address)) {
            // Core clients also understand this exception.
            throw new ActiveMQAMQPNotFoundException("the temporary queue " + address + " has been deleted");
        }
    }
}
