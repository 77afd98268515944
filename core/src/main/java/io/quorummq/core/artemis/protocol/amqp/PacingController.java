/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.message.output.ConnectionOutput;
import org.apache.activemq.artemis.api.core.ActiveMQAddressDoesNotExistException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPNotFoundException;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPLargeMessageWriter;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPSessionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPTunneledCoreLargeMessageWriter;
import org.apache.activemq.artemis.protocol.amqp.proton.DefaultSenderController;
import org.apache.activemq.artemis.protocol.amqp.proton.MessageWriter;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.qpid.proton.engine.Sender;

/** Gives each large message of a {@link DrainingSender} a writer that works with a {@link PacedConnection}. */
class PacingController extends DefaultSenderController {
    private final LinkSubscription subscription;

    PacingController(AMQPSessionContext session, Sender sender) {
        super(session, sender, session.getAMQPConnectionContext().getRemoteContainer());
        this.subscription = new LinkSubscription(session, sender);
    }

    /** Rejects only the link if its queue has been deleted since it was found. Artemis would close the connection. */
    @Override
    public Consumer init(ProtonServerSenderContext link) throws Exception {
        try {
            return subscription.open(() -> super.init(link));
        } catch (ActiveMQNonExistentQueueException | ActiveMQAddressDoesNotExistException deleted) {
            throw new ActiveMQAMQPNotFoundException(deleted.getMessage());
        }
    }

    @Override
    public void close(boolean endsSource) throws Exception {
        if (endsSource) {
            subscription.close(() -> {
                super.close(true);
                return true;
            });
        }
    }

    @Override
    public MessageWriter selectOutgoingMessageWriter(ProtonServerSenderContext link, MessageReference ref) {
        var usual = super.selectOutgoingMessageWriter(link, ref);
        var isTunneled = usual instanceof AMQPTunneledCoreLargeMessageWriter;
        if (!isTunneled && !(usual instanceof AMQPLargeMessageWriter)) {
            return usual;
        }
        var real = link.getSessionContext().getAMQPConnectionContext();
        var output = ConnectionOutput.of(real.getConnectionCallback().getTransportConnection());
        if (output == null) {
            return usual;
        }
        var paced = PacedConnection.of(real, output);
        return ((DrainingSender) link)
                .createWriter(paced, () -> isTunneled ? tunneledWriter(link, paced) : writer(link, paced));
    }

    private static MessageWriter writer(ProtonServerSenderContext link, PacedConnection paced) {
        return new AMQPLargeMessageWriter(link) {
            @Override
            public void writeBytes(MessageReference ref) {
                paced.write(link.getBrokerConsumer(), () -> super.writeBytes(ref));
            }
        };
    }

    private static MessageWriter tunneledWriter(ProtonServerSenderContext link, PacedConnection paced) {
        return new AMQPTunneledCoreLargeMessageWriter(link) {
            @Override
            public void writeBytes(MessageReference ref) {
                paced.write(link.getBrokerConsumer(), () -> super.writeBytes(ref));
            }
        };
    }
}
