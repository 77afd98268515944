/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** ActiveMQ Classic's client reconnects and gets its unacknowledged messages again, although its duplicate detection has seen them. */
final class OpenWireScenario implements FailoverScenario {
    private static final int INDIVIDUAL_ACKNOWLEDGE = 4;
    private static final String QUEUE = "openwire-held";

    private final Connection connection;
    private final Session session;
    private final MessageConsumer consumer;
    private final List<String> unacknowledged = new ArrayList<>();

    OpenWireScenario(ClusterEndpoints access) throws JMSException {
        var url = access.core().stream()
                .map(at -> "tcp://" + at)
                .collect(Collectors.joining(
                        ",", "failover:(", ")?useExponentialBackOff=false&initialReconnectDelay=100&timeout=60000"));
        connection = ClassicClient.at(url)
                .createConnection(
                        access.credential().secretId(), access.credential().secretKey());
        connection.start();
        session = connection.createSession(false, INDIVIDUAL_ACKNOWLEDGE);
        consumer = session.createConsumer(session.createQueue(QUEUE));
    }

    @Override
    public void prepare(LocalNode leader) throws JMSException {
        send();
        receive().acknowledge();
        // The confirmation of a send also covers the acknowledgement before it.
        for (var i = 0; i < 3; i++) {
            unacknowledged.add(send());
            receive();
        }
    }

    @Override
    public void verify(LocalNode newLeader) throws JMSException {
        var redelivered = new ArrayList<String>();
        while (redelivered.size() < unacknowledged.size()) {
            var message = receive();
            redelivered.add(message.getJMSMessageID());
            message.acknowledge();
        }
        assertThat(redelivered).containsExactlyInAnyOrderElementsOf(unacknowledged);
        var next = send();
        assertThat(receive().getJMSMessageID()).isEqualTo(next);
    }

    private String send() throws JMSException {
        try (var producer = session.createProducer(session.createQueue(QUEUE))) {
            var message = session.createTextMessage("text");
            producer.send(message);
            return message.getJMSMessageID();
        }
    }

    private Message receive() throws JMSException {
        var message = consumer.receive(TestCluster.PATIENCE.toMillis());
        assertThat(message).isNotNull();
        return message;
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }
}
