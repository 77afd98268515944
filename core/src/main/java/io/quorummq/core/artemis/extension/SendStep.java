/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** A step on the way of a message into its queues. {@code SendSteps} lists all steps in their order. */
public interface SendStep {
    /**
     * Checks or prepares the message of a client. Nothing is stored if this rejects it.
     *
     * @param tx the session's transaction, which may hold only acknowledgements
     * @param address the address or qualified queue name to which the message will be routed
     */
    default void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address)
            throws ActiveMQException {}

    /** Called for a message of any origin when the context has its queues, which this may change. */
    default void beforeStore(Message message, RoutingContext context) throws ActiveMQException {}

    /** Called when the writes have been submitted. Other threads may already use the message. */
    default void afterStore(Message message, RoutingContext context, RoutingStatus result) throws ActiveMQException {}

    default void onStoreFailure(Message message) {}

    /**
     * Called before the client gets its response.
     *
     * @param tx the transaction, or null if the send is not part of one
     */
    default void afterSend(ServerSession session, @Nullable Transaction tx, Message message, RoutingStatus result)
            throws ActiveMQException {}

    default void onSendFailure(ServerSession session, @Nullable Transaction tx, Message message, Exception failure)
            throws ActiveMQException {}

    /** An engine part whose step is a separate object. */
    interface Provider extends EnginePart {
        SendStep sendStep();
    }
}
