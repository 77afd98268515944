/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.feature.remote.RemoteConsumer;
import io.quorummq.core.artemis.protocol.session.TenantSession;
import io.quorummq.core.artemis.protocol.stomp.StompConnectionPlugin;
import org.apache.activemq.artemis.core.protocol.core.impl.CoreSessionCallback;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPSessionCallback;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;

/**
 * Passes the notice that a consumer's queue is deleted to the executor on which the protocol opens its consumers. The queue
 * knows a new consumer before its protocol does, which would lose the notice and leave the client waiting forever.
 *
 * @param protocol the session's callback as Artemis has created it
 */
record DeletionNotices(ActiveMQServer server, SessionCallback protocol, RemotingConnection connection) {
    /** Runs the action that disconnects a consumer, at once if the reason is not the deletion of its queue. */
    void deliver(ServerConsumer consumer, Runnable notice) {
        if (!hasLostQueue(consumer)) {
            notice.run();
        } else if (protocol instanceof CoreSessionCallback
                && server.getSessionByID(consumer.getSessionID()) instanceof TenantSession session) {
            session.suspended().onQueueDeleted(consumer, notice);
        } else if (protocol instanceof AMQPSessionCallback amqp && !consumer.isClosed()) {
            // A link is opened on the network thread, and before that on this executor if it may need another shard.
            amqp.execute(() -> ((ActiveMQProtonRemotingConnection) connection)
                    .getAmqpConnection()
                    .runLater(() -> {
                        if (!consumer.isClosed()) {
                            notice.run();
                        }
                    }));
        } else if (connection instanceof StompConnection stomp) {
            StompConnectionPlugin.afterCurrentFrame(stomp, notice);
        } else {
            notice.run(); // OpenWire and MQTT close the whole connection, whatever it is doing.
        }
    }

    @SuppressWarnings("ReferenceEquality") // A queue that has been created again is equal to the deleted one.
    private boolean hasLostQueue(ServerConsumer consumer) {
        return consumer instanceof RemoteConsumer remote
                ? remote.isQueueDeleted()
                : server.locateQueue(consumer.getQueueName()) != consumer.getQueue();
    }
}
