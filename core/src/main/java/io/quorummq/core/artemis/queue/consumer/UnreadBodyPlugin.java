/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.consumer;

import io.quorummq.core.artemis.message.convert.HeldAcknowledgement;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;

/** Settles the {@link HeldAcknowledgement} of a consumer that closes. */
public final class UnreadBodyPlugin implements ActiveMQServerConsumerPlugin {
    @Override
    public void beforeCloseConsumer(ServerConsumer consumer, boolean failed) {
        HeldAcknowledgement.onDiscard(consumer);
    }
}
