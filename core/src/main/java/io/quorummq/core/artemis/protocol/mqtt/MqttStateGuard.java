/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.artemis.extension.InternalSettings;
import io.quorummq.core.artemis.extension.SendStep;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** Prevents clients of any protocol from sending to or consuming from the queues of MQTT sessions and retained messages. */
record MqttStateGuard(SessionQueues sessionQueues) implements SendStep, ActiveMQServerConsumerPlugin {
    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address)
            throws ActiveMQException {
        if (isReserved(address)) {
            throw rejection(address);
        }
    }

    static boolean isReserved(SimpleString address) {
        return InternalSettings.isMqttState(address.toString());
    }

    @Override
    public void beforeCreateConsumer(
            long id, QueueBinding binding, SimpleString filter, boolean browseOnly, boolean supportLargeMessage)
            throws ActiveMQException {
        if (!browseOnly && isReserved(binding.getUniqueName()) && !sessionQueues.isOwnConsumer(id)) {
            throw rejection(binding.getAddress());
        }
    }

    private static ActiveMQException rejection(SimpleString address) {
        return new ActiveMQSecurityException(
                "Address " + address + " is reserved for MQTT sessions and retained messages");
    }
}
