/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;

/**
 * Tells whether the current thread is routing the copies that diverts and topics make of a dead letter or an expired
 * message. A copy does not show this: a divert overwrites the markers, and a producer can send a message that has them.
 */
public final class DeadLetterCopies {
    /** The address of the dead letter, or an empty string while the copies of another message are routed. */
    private static final ThreadLocal<String> ADDRESS = new ThreadLocal<>();

    private DeadLetterCopies() {}

    /**
     * Must be called before a copy is routed. For the copy of a copy, the first original counts.
     *
     * @return the argument for {@link #end}, which must follow in any case
     */
    public static boolean begin(Message original, RoutingContext context) {
        if (ADDRESS.get() != null) {
            return false;
        }
        var isDeadLetter = context.getServerSession() == null
                && !(context instanceof ForwardedSend)
                && MessageMapper.deadLetter(original).isPresent();
        ADDRESS.set(isDeadLetter ? context.getAddress(original).toString() : "");
        return true;
    }

    public static void end(boolean isFirst) {
        if (isFirst) {
            ADDRESS.remove();
        }
    }

    /** Returns the address to which the dead letter was sent, while one of its copies is being routed. */
    public static Optional<String> address() {
        return Optional.ofNullable(ADDRESS.get()).filter(address -> !address.isEmpty());
    }

    /** Routes a producer's message that another shard has forwarded, and that therefore has no session. */
    public static final class ForwardedSend extends RoutingContextImpl {
        public ForwardedSend(Transaction tx) {
            super(tx);
        }
    }
}
