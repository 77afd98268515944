/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import jakarta.jms.JMSException;

/**
 * Creates benchmark producers and consumers that use JMS over the core protocol or AMQP. Each worker has its own
 * connection, session and thread. The broker creates the queues automatically.
 */
final class JmsWorkerFactory implements BenchWorkerFactory {
    private final JmsConnector connector;
    private final RoundContext load;

    JmsWorkerFactory(BenchTarget target, RoundContext load) {
        this.connector = new JmsConnector(target, load.settings().messageBytes());
        this.load = load;
    }

    @Override
    public void prepare() {
        // The broker creates a queue automatically when a JMS producer or consumer refers to it.
    }

    @Override
    public BenchWorker producer(int index) throws JMSException {
        return new JmsProducer(connector.forProducer(), load, index);
    }

    @Override
    public BenchWorker consumer(int index) throws JMSException {
        var queues = load.settings().queuesOf(index, load.settings().consumers());
        return queues.size() == 1
                ? new JmsConsumer(connector.withoutConfirmationWindow(), load, index)
                : new JmsMultiQueueConsumer(connector.withoutConfirmationWindow(), load, index, queues);
    }

    @Override
    public String describeUnconsumed() {
        return "left in the queue";
    }

    @Override
    public void close() {
        connector.close();
    }
}
