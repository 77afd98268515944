/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import java.util.Map;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.ExtCapability;
import org.apache.qpid.proton.amqp.transport.AmqpError;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.engine.Connection;
import org.apache.qpid.proton.engine.EndpointState;

/** Rejects an AMQP connection that must be its container's only one if another shard has one too, as Artemis does within a shard. */
record SoleConnectionCheck(AMQPConnectionContext connection, RemoteEngine remote, BlockingSteps steps)
        implements EventHandler {
    @Override
    public void onRemoteOpen(Connection opened) {
        if (opened.getLocalState() != EndpointState.ACTIVE
                || !connection.isIncomingConnection()
                || opened.getRemoteContainer() == null
                || !ExtCapability.needUniqueConnection(opened)) {
            return;
        }
        remote.namesOf(connection.getSecurityAuth())
                .map(others -> others.findClientId(opened.getRemoteContainer()))
                .filter(isTaken -> !isTaken.isDone() || isTaken.join())
                .ifPresent(isTaken -> steps.suspend(isTaken, true, never -> {
                    if (isTaken.join()) {
                        reject(opened);
                    }
                }));
    }

    private static void reject(Connection opened) {
        var condition = new ErrorCondition(AmqpError.INVALID_FIELD, null);
        condition.setInfo(Map.of(AmqpSupport.INVALID_FIELD, AmqpSupport.CONTAINER_ID));
        opened.setCondition(condition);
        opened.setProperties(Map.of(AmqpSupport.CONNECTION_OPEN_FAILED, "true"));
        opened.close();
    }
}
