/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.amqp;

import java.util.function.BiConsumer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** Gives every new AMQP connection our handlers, which come after Artemis' own at each event. */
public final class AmqpConnections implements ActiveMQServerConnectionPlugin {
    private final BiConsumer<ServerConsumer, MessageReference> refusals;

    /** @param refusals learns which messages a consumer gives back and does not want again */
    public AmqpConnections(BiConsumer<ServerConsumer, MessageReference> refusals) {
        this.refusals = refusals;
    }

    @Override
    public void afterCreateConnection(RemotingConnection connection) {
        if (connection instanceof ActiveMQProtonRemotingConnection amqp) {
            var context = amqp.getAmqpConnection();
            context.addEventHandler(new LinkSelectors());
            context.addEventHandler(new Drains(context, refusals));
            context.addEventHandler(new LinkRouting(context));
            context.addEventHandler(new Transactions(context));
            context.addEventHandler(new IdleTimeouts(context));
            context.runNow(new BrokenHandshake(amqp));
        }
    }
}
