/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.artemis.extension.Confirmation;
import io.quorummq.core.artemis.extension.ForwardMode;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.plugin.PluginEngine;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.credential.RejectionLog;
import io.quorummq.core.queue.MessageEnd;
import java.util.Map;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the will message of an MQTT client whose connection ended without DISCONNECT, with the permissions that the
 * owner of the session has at that time. A will that is rejected is logged and discarded.
 */
record WillPublisher(
        ActiveMQServer server,
        CredentialSecurityManager security,
        RetainedMessages retained,
        RejectionLog refusals,
        EngineContext engine) {

    /**
     * Publishes a will. A will that is rejected is logged and discarded.
     *
     * @param connection the publisher of the connection that registered the will, or null if that connection was to
     *     an earlier leader
     * @return the transaction with the message, in which the caller removes the will from its session
     */
    Transaction publish(MqttWill will, String owner, @Nullable MqttPublishHandler connection, long now) {
        var tx = new TransactionImpl(server.getStorageManager());
        var message = will.publishedAt(now, server.getStorageManager().generateID());
        try {
            var topics =
                    connection == null ? engine.part(MqttEngine.class).topicsOf(owner, Map.of()) : connection.topics();
            topics.resolve(message);
            if (connection == null) {
                retained.publish(message, tx, () -> route(message, owner, tx));
            } else {
                Confirmation.NONE.mark(message);
                retained.publish(message, tx, () -> connection.send(message, tx));
            }
            return tx;
        } catch (Exception e) {
            tx.tryRollback();
            if (e instanceof ActiveMQAddressFullException) {
                engine.drops().record(MessageEnd.ADDRESS_FULL, message.getAddressSimpleString(), null, message, null);
            }
            refusals.add(
                    owner,
                    null,
                    () -> "discarding the will message to " + message.getAddress() + ": " + e.getMessage());
            return new TransactionImpl(server.getStorageManager());
        }
    }

    private void route(Message message, String owner, Transaction tx) throws Exception {
        var address = CompositeAddress.extractAddressName(message.getAddressSimpleString());
        var queue = CompositeAddress.extractQueueName(message.getAddressSimpleString());
        if (InternalQueues.of(queue).isPresent() || MqttStateGuard.isReserved(address)) {
            throw new ActiveMQSecurityException(
                    "address " + address + " is reserved for the broker, so no will can be sent to it");
        }
        if (security.missingPermission(owner, address, CheckType.SEND).isPresent()) {
            throw new ActiveMQSecurityException("the user lacks permission send on address " + address);
        }
        engine.part(PluginEngine.class).apply(owner, address, message);
        var known = server.getAddressInfo(address);
        message.setDurable(true).setRoutingType(known == null ? RoutingType.MULTICAST : known.getRoutingType());
        var context = new RoutingContextImpl(tx);
        if (security.owners().isRemote(address.toString())) {
            ForwardMode.MQTT.applyTo(message, owner);
            context.setRoutingType(RoutingType.MULTICAST);
        }
        MessageRouter.of(server).route(message, Origin.CLIENT, context);
    }
}
