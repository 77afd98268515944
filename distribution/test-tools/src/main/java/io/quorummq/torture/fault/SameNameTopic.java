/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.endpoints.RandomNodes;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;

/**
 * A topic that the fault-injection test creates with the same name as a queue, and a durable
 * subscriber that must receive the published messages and none of the queue's.
 */
final class SameNameTopic implements AutoCloseable {
    private static final String SUBSCRIPTION = "operator";
    private static final long COMES_MILLIS_MAX = 60_000;

    private final String name;
    private final String mark;
    private final Connection connection;
    private final Session session;
    private final MessageConsumer subscriber;
    private final MessageProducer publisher;
    private int published;

    SameNameTopic(ClusterEndpoints access, String name, String mark) throws JMSException {
        this.name = name;
        this.mark = mark;
        var login = access.credential();
        connection = RandomNodes.core(access).createConnection(login.secretId(), login.secretKey());
        connection.setClientID(SUBSCRIPTION);
        connection.start();
        session = connection.createSession();
        var topic = session.createTopic(name);
        subscriber = session.createDurableConsumer(topic, SUBSCRIPTION);
        publisher = session.createProducer(topic);
    }

    /** Publishes the given number of messages, and fails unless the subscriber receives exactly those. */
    void publish(int messages) throws JMSException {
        var first = published;
        for (; published < first + messages; published++) {
            publisher.send(session.createTextMessage(mark + published));
        }
        for (var next = first; next < published; next++) {
            var message = subscriber.receive(COMES_MILLIS_MAX);
            var text = message instanceof TextMessage texts ? texts.getText() : String.valueOf(message);
            if (!text.equals(mark + next)) {
                throw new FaultFailure(
                        "a subscriber of topic " + name + " received " + text + " instead of " + mark + next);
            }
        }
    }

    @Override
    public void close() throws JMSException {
        try (connection) {
            subscriber.close();
            session.unsubscribe(SUBSCRIPTION);
        }
    }
}
