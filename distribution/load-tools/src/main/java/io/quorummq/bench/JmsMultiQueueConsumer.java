/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A JMS consumer of the benchmark that receives from several queues in one session and acknowledges as configured. */
final class JmsMultiQueueConsumer extends ThreadWorker {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Connection connection;
    private final RoundContext load;
    private final int acknowledgeEvery;
    private long received;
    private volatile @Nullable Message last;

    JmsMultiQueueConsumer(Connection connection, RoundContext load, int index, List<String> queues)
            throws JMSException {
        super("consumer-" + index, load.meter());
        this.connection = connection;
        this.load = load;
        this.acknowledgeEvery = load.settings().acknowledgeEvery();
        connection.stop();
        var session =
                connection.createSession(acknowledgeEvery == 1 ? Session.AUTO_ACKNOWLEDGE : Session.CLIENT_ACKNOWLEDGE);
        for (var queue : queues) {
            session.createConsumer(session.createQueue(queue)).setMessageListener(this::received);
        }
    }

    private void received(Message message) {
        try {
            load.received(JmsConsumer.stampOf(message));
            last = message;
            if (acknowledgeEvery > 1 && ++received % acknowledgeEvery == 0) {
                message.acknowledge();
            }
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
        connection.stop();
        var rest = last;
        if (acknowledgeEvery > 1 && rest != null) {
            rest.acknowledge();
        }
    }

    @Override
    void release() throws JMSException {
        connection.close();
    }
}
