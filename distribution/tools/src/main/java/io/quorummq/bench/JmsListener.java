/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Receives from several queues in one session, and acknowledges each message. */
final class JmsListener extends ThreadWorker {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Connection connection;
    private final Load load;

    JmsListener(Connection connection, Load load, int index, List<String> queues) throws JMSException {
        super("consumer-" + index, load.meter());
        this.connection = connection;
        this.load = load;
        connection.stop();
        var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
        for (var queue : queues) {
            session.createConsumer(session.createQueue(queue)).setMessageListener(this::received);
        }
    }

    private void received(Message message) {
        try {
            load.received(JmsConsumer.stampOf(message));
        } catch (JMSException e) {
            failed(e);
        }
    }

    @Override
    void work() throws JMSException {
        connection.start();
        while (load.receiving()) {
            load.clock().waitUntil(load.clock().now() + LOOK_NANOS);
        }
    }

    @Override
    void release() throws JMSException {
        connection.close();
    }
}
