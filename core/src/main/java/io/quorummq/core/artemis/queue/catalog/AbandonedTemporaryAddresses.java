/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.ActiveMQAddressDoesNotExistException;
import org.apache.activemq.artemis.api.core.ActiveMQAddressHasBindingsException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerAddressPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the address of a temporary topic together with its last subscription, if the connection that owned the topic
 * closed first. Artemis deletes the subscriptions asynchronously and gives up on the address after six immediate
 * attempts, so the address would otherwise remain and count against the topic limits.
 */
public final class AbandonedTemporaryAddresses implements ActiveMQServerQueuePlugin, ActiveMQServerAddressPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedTemporaryAddresses.class);

    private final ActiveMQServer server;
    private final Set<SimpleString> abandoned = ConcurrentHashMap.newKeySet();

    public AbandonedTemporaryAddresses(ActiveMQServer server) {
        this.server = server;
    }

    /** Removes a temporary address now or, if it still has queues, when the last one is deleted. */
    public void remove(SimpleString address) throws Exception {
        // Recorded before the attempt, so that a concurrent deletion of the last queue is not missed.
        abandoned.add(address);
        try {
            server.removeAddressInfo(address, null, false);
        } catch (ActiveMQAddressHasBindingsException e) {
            LOG.debug("Temporary address {} will be removed with its last queue", address);
        } catch (ActiveMQAddressDoesNotExistException e) {
            abandoned.remove(address);
        }
    }

    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        if (abandoned.contains(address)) {
            try {
                remove(address);
            } catch (Exception e) {
                LOG.warn("Failed to remove temporary address {}. It remains until the next failover.", address, e);
            }
        }
    }

    @Override
    public void afterRemoveAddress(SimpleString address, @Nullable AddressInfo removed) {
        abandoned.remove(address);
    }
}
