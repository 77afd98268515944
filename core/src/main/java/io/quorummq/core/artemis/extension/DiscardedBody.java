/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.jspecify.annotations.Nullable;

/**
 * Marks a message whose body was deleted before it was complete. Its head still goes to the session, which rejects it like
 * any other send, but must never store it.
 */
public final class DiscardedBody {
    private DiscardedBody() {}

    public static void mark(Message head, ActiveMQException reason) {
        head.setUserContext(DiscardedBody.class, reason);
    }

    /** Returns why the body was deleted, or null if the message is whole. */
    public static @Nullable ActiveMQException reasonOf(Message message) {
        return (ActiveMQException) message.getUserContext(DiscardedBody.class);
    }
}
