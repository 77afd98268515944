/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.consumer;

import io.quorummq.core.artemis.queue.GateQueue;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;

/**
 * Restricts a queue browser to the messages that a consumer could receive. Hidden messages are not in the queue's
 * in-memory lists, but a browser also reads the queue's pages.
 */
public final class BrowserRules implements ActiveMQServerMessagePlugin {
    @Override
    public boolean canAccept(ServerConsumer consumer, MessageReference ref) {
        return !consumer.isBrowseOnly()
                || !(consumer.getQueue() instanceof GateQueue queue)
                || queue.gate().isVisible(ref);
    }
}
