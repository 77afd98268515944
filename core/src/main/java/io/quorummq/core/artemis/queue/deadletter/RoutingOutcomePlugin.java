/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import io.quorummq.core.artemis.extension.TransactionProperty;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.jspecify.annotations.Nullable;

/** Tells whether a message has reached any queue. Artemis reports one that an exclusive divert has taken as unroutable. */
public final class RoutingOutcomePlugin implements ActiveMQServerMessagePlugin {
    private static final int IS_STORED = TransactionProperty.IS_STORED.index();

    /**
     * Routes a message in the context's transaction, and returns whether a queue has taken it or a copy of it.
     *
     * @param only the binding that gets the message, or null for those of its address
     */
    public static boolean route(PostOffice postOffice, Message message, RoutingContext context, @Nullable Binding only)
            throws Exception {
        var isStored = new AtomicBoolean();
        context.getTransaction().putProperty(IS_STORED, isStored);
        postOffice.route(message, context, false, false, only);
        return isStored.get();
    }

    @Override
    public void afterMessageRoute(
            Message message, RoutingContext context, boolean direct, boolean rejectDuplicates, RoutingStatus result) {
        var tx = context.getTransaction();
        if (result == RoutingStatus.OK && tx != null && tx.getProperty(IS_STORED) instanceof AtomicBoolean isStored) {
            isStored.set(true);
        }
    }
}
