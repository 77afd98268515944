/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.Confirmation;
import io.quorummq.core.memory.MemoryAlarm;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPSessionCallback;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPSessionContext;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.EndpointState;

/**
 * Tells flow control where an AMQP connection buffers data that was received but not yet routed. Each of its sessions
 * has an executor, and each of its links may hold an incomplete message.
 */
public final class AmqpInput implements ProtocolInput {
    private final AMQPConnectionContext connection;
    private final MemoryAlarm alarm;
    private final SessionExecutors executors = new SessionExecutors();
    private final Set<Delivery> partial = new HashSet<>();
    private boolean isBetweenTransactions;

    AmqpInput(AMQPConnectionContext connection, MemoryAlarm alarm) {
        this.connection = connection;
        this.alarm = alarm;
    }

    /** Records a delivery whose remaining frames have not arrived yet. */
    public void onPartial(Delivery delivery) {
        partial.add(delivery);
    }

    /** Records a message that is about to be queued in the executor of its session. */
    public void onMessage(AMQPSessionCallback session, Delivery delivery, Message message) {
        if (delivery.remotelySettled()) {
            Confirmation.NONE.mark(message);
        } else if (alarm.isRaised()) {
            message.setUserContext(AmqpInput.class, true);
        }
        executors.add(ArtemisFields.AMQP_SESSION_EXECUTOR.get(session));
    }

    @Override
    public boolean isIdle() {
        return executors.areIdle();
    }

    /** Records whether a message to a transaction coordinator has left it without a transaction. */
    public void onCoordinatorMessage(boolean hasTransaction) {
        isBetweenTransactions = !hasTransaction;
    }

    /** Qpid JMS declares the next transaction together with each commit, which fails unless both are answered. */
    @Override
    public boolean isRequestIncomplete() {
        return isBetweenTransactions;
    }

    /** While a frame of a large message is being written, Artemis holds back the frames that it has read after it. */
    @Override
    public boolean hasExecutedRequests() {
        var any = EnumSet.allOf(EndpointState.class);
        for (var session = connection.getHandler().getConnection().sessionHead(any, any);
                session != null;
                session = session.next(any, any)) {
            if (session.getContext() instanceof AMQPSessionContext context) {
                executors.add(ArtemisFields.AMQP_SESSION_EXECUTOR.get(context.getSessionSPI()));
            }
        }
        return isIdle() && allowsReading();
    }

    @Override
    public boolean flushResponses() {
        connection.instantFlush();
        return connection.getHandler().getTransport().pending() <= 0;
    }

    @Override
    public long partialBytes() {
        if (partial.isEmpty()) {
            return 0;
        }
        partial.removeIf(delivery -> !delivery.isPartial()
                || delivery.isSettled()
                || delivery.getLink().getLocalState() == EndpointState.CLOSED
                || delivery.getLink().getSession().getLocalState() == EndpointState.CLOSED);
        return partial.stream().mapToLong(Delivery::available).sum();
    }

    @Override
    public boolean allowsReading() {
        return connection.getHandler().isReadable();
    }

    @Override
    public boolean canReject(ServerSession session, Message message, boolean isTransacted) {
        return isTransacted || message.getUserContext(AmqpInput.class) != null;
    }
}
