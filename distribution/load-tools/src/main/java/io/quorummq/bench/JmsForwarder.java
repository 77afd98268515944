/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

/**
 * A JMS consumer of the benchmark that sends a persistent message with the same body for each one that it receives:
 * either to the round's second queue, with one transaction per message, or as a reply.
 */
final class JmsForwarder extends ThreadWorker {
    private final Connection connection;
    private final Session session;
    private final MessageConsumer consumer;
    private final MessageProducer producer;
    private final RoundContext load;
    private final boolean isTransacted;

    JmsForwarder(Connection connection, RoundContext load, int index) throws JMSException {
        super("consumer-" + index, load.meter());
        this.connection = connection;
        this.load = load;
        this.isTransacted = load.pattern() == BenchPattern.TRANSACTED;
        this.session = connection.createSession(isTransacted ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
        this.consumer =
                session.createConsumer(session.createQueue(load.settings().queueOf(index)));
        this.producer = session.createProducer(isTransacted ? session.createQueue(load.ownDestination()) : null);
    }

    @Override
    void work() throws JMSException {
        while (load.receiving()) {
            var message = consumer.receive(JmsConsumer.RECEIVE_MILLIS);
            if (message != null) {
                forward(message);
                if (isTransacted) {
                    session.commit();
                }
            }
        }
    }

    private void forward(Message received) throws JMSException {
        var body = JmsConsumer.stampOf(received).flatMap(load::ownBody);
        if (body.isEmpty()) {
            // A request that an earlier run left behind names a reply queue that no longer exists.
            load.meter().foreign();
            return;
        }
        var message = JmsProducer.message(session, load.settings(), body.get());
        if (isTransacted) {
            producer.send(message);
        } else {
            message.setJMSCorrelationID(received.getJMSMessageID());
            producer.send(received.getJMSReplyTo(), message);
        }
    }

    @Override
    void release() throws JMSException {
        connection.close();
    }
}
