/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.jms;

import jakarta.jms.JMSException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.qpid.jms.message.JmsOutboundMessageDispatch;
import org.apache.qpid.jms.meta.JmsResource;
import org.apache.qpid.jms.meta.JmsSessionId;
import org.apache.qpid.jms.meta.JmsSessionInfo;
import org.apache.qpid.jms.provider.AsyncResult;
import org.apache.qpid.jms.provider.Provider;
import org.apache.qpid.jms.provider.ProviderException;
import org.apache.qpid.jms.provider.ProviderWrapper;

/**
 * Gives each call of {@code send} its own duplicate id. The failover provider behind this one repeats the encoded
 * message with that id, so the broker stores it once. The application's message is not changed.
 */
final class DuplicateIdAssigner extends ProviderWrapper<Provider> {
    /** Tells the broker that each generated id on this connection is new. It removes those that other clients send on. */
    static final String CONNECTION_PROPERTY = "quorummq-send-ids";

    private static final String DUPLICATE_ID = "_AMQ_DUPL_ID";

    /** Distinguishes generated ids from those of the application. */
    private static final String GENERATED = "qmq-send:";

    private final boolean idempotentSends;

    /** Weak, because a session can also end without a call to this provider. */
    private final Set<JmsSessionId> transacted =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    DuplicateIdAssigner(Provider failover, boolean idempotentSends) {
        super(failover);
        this.idempotentSends = idempotentSends;
    }

    @Override
    public void create(JmsResource resource, AsyncResult request) throws ProviderException {
        if (resource instanceof JmsSessionInfo session && session.isTransacted()) {
            transacted.add(session.getId());
        }
        super.create(resource, request);
    }

    @Override
    public void send(JmsOutboundMessageDispatch send, AsyncResult request) throws ProviderException {
        try {
            if (needsNewId(send)) {
                var copy = send.getMessage().getFacade().copy();
                // The producer's id contains a random UUID.
                copy.setProperty(DUPLICATE_ID, GENERATED + send.getProducerId() + "-" + send.getDispatchId());
                send.setPayload(copy.encodeMessage());
            }
        } catch (JMSException e) {
            throw new ProviderException("Failed to add a duplicate id to a message for " + send.getDestination(), e);
        }
        super.send(send, request);
    }

    private boolean needsNewId(JmsOutboundMessageDispatch send) throws JMSException {
        var present = send.getMessage().getFacade().getProperty(DUPLICATE_ID);
        if (present != null) {
            // Even without the option: the broker could discard a forwarded message as a repeat of its first send.
            return present instanceof String id && id.startsWith(GENERATED);
        }
        // A transaction is rolled back instead of repeated, and a temporary destination stores nothing.
        return idempotentSends
                && !send.getDestination().isTemporary()
                && !transacted.contains(send.getProducerId().getParentId());
    }
}
