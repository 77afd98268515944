/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.EnginePart;
import java.util.concurrent.Executor;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.client.SendAcknowledgementHandler;
import org.apache.activemq.artemis.core.client.impl.ClientSessionImpl;
import org.apache.activemq.artemis.core.client.impl.SendAcknowledgementHandlerWrapper;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.cluster.Bridge;
import org.apache.activemq.artemis.core.server.cluster.impl.BridgeImpl;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBridgePlugin;

/**
 * Lets a core bridge handle a rejected send on the thread that handles its confirmations. Artemis closes the connection on the
 * network thread, under the lock for incoming packets, and so deadlocks with a ping or with a stop of the bridge.
 */
final class BridgeRejections implements EnginePart, ActiveMQServerBridgePlugin {
    /** The bridge has a new session after each reconnect, for which Artemis has no callback. */
    @Override
    public void beforeDeliverBridge(Bridge bridge, MessageReference ref) {
        if (bridge instanceof BridgeImpl core
                && ArtemisFields.BRIDGE_SESSION.get(core) instanceof ClientSessionImpl session
                && !(session.getSessionContext().getSendAcknowledgementHandler() instanceof Installed)) {
            var confirmations = (Executor) ArtemisFields.CLIENT_CONFIRMATION_EXECUTOR.get(session);
            session.getSessionContext()
                    .setSendAcknowledgementHandler(new Installed(new Handler(core, session, confirmations)));
        }
    }

    private record Handler(BridgeImpl bridge, ClientSessionImpl session, Executor confirmations)
            implements SendAcknowledgementHandler {
        @Override
        public void sendAcknowledged(Message message) {
            bridge.sendAcknowledged(message);
        }

        @Override
        public void sendFailed(Message message, Exception rejection) {
            confirmations.execute(() -> {
                // Otherwise the bridge has already returned its messages, and may have a new connection.
                if (!session.isClosed()) {
                    bridge.sendFailed(message, rejection);
                }
            });
        }
    }

    /** The session would hide any other handler in a wrapper of its own. */
    private static final class Installed extends SendAcknowledgementHandlerWrapper {
        Installed(Handler handler) {
            super(handler, handler.confirmations());
        }
    }
}
