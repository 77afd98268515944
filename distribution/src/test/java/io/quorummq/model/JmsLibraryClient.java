/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import io.quorummq.model.Client.RejectedException;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Uses one of the three JMS libraries. */
record JmsLibraryClient(Protocol protocol, String endpoint, Credential login) implements Client {
    private static final String SUBSCRIPTION = "subscription";

    @Override
    public void send(Destination to, Outgoing message) throws Exception {
        try (var connection = connect("")) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            try {
                send(session, to, message);
            } catch (JMSException e) {
                throw new RejectedException(e);
            }
        }
    }

    @Override
    public void sendInTransaction(Destination to, List<Outgoing> messages, Outgoing decoy) throws Exception {
        try (var connection = connect("")) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            try {
                send(session, to, decoy);
                session.rollback();
                for (var message : messages) {
                    send(session, to, message);
                }
                session.commit();
            } catch (JMSException e) {
                throw new RejectedException(e);
            }
        }
    }

    /** Sends the messages in an XA transaction, and prepares it. */
    void prepare(Xid xid, Destination to, List<Outgoing> messages) throws Exception {
        try (var connection = connectXa()) {
            var session = connection.createXASession();
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            try {
                for (var message : messages) {
                    send(session, to, message);
                }
                session.getXAResource().end(xid, XAResource.TMSUCCESS);
                session.getXAResource().prepare(xid);
            } catch (JMSException | XAException e) {
                throw new RejectedException(e);
            }
        }
    }

    void commit(Xid xid) throws Exception {
        try (var connection = connectXa()) {
            connection.createXASession().getXAResource().commit(xid, false);
        }
    }

    private void send(Session session, Destination to, Outgoing outgoing) throws JMSException {
        Message message;
        if (outgoing.isBinary()) {
            var bytes = session.createBytesMessage();
            bytes.writeBytes(outgoing.body().getBytes(UTF_8));
            message = bytes;
        } else {
            message = session.createTextMessage(outgoing.body());
        }
        var properties = new HashMap<>(outgoing.properties());
        outgoing.group().ifPresent(group -> properties.put("JMSXGroupID", group));
        outgoing.duplicateId().ifPresent(id -> properties.put("_AMQ_DUPL_ID", id));
        for (var property : properties.entrySet()) {
            message.setStringProperty(property.getKey(), property.getValue());
        }
        try (var producer = session.createProducer(
                to.isTopic() ? session.createTopic(to.address()) : session.createQueue(to.address()))) {
            if (!outgoing.delay().isZero()) {
                producer.setDeliveryDelay(outgoing.delay().toMillis());
            }
            var mode = outgoing.isPersistent() ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT;
            producer.send(
                    message,
                    mode,
                    Message.DEFAULT_PRIORITY,
                    outgoing.timeToLive().toMillis());
        }
    }

    @Override
    public List<Received> receive(Destination from, int count, Outcome outcome, Duration wait) throws JMSException {
        try (var connection = connect("")) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            return receive(session, session.createConsumer(session.createQueue(from.address())), count, outcome, wait);
        }
    }

    /**
     * Returns the first message that a no-local subscriber gets after it has published one itself, and another
     * connection has then published the other. Both use one login, so the messages take the same way.
     */
    List<Received> receiveAfterOwn(Destination topic, Outgoing own, Outgoing other) throws Exception {
        try (var connection = connect(topic.name().replace('.', '-'))) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            var subscriber = session.createConsumer(session.createTopic(topic.address()), null, true);
            send(session, topic, own);
            session.commit();
            send(topic, other);
            return receive(session, subscriber, 1, Outcome.ACKNOWLEDGE, PATIENCE);
        }
    }

    /** Creates or resumes the durable subscription that the scenario has, and receives from it. */
    List<Received> subscribe(Scenario scenario, Destination topic, int count, Duration wait) throws JMSException {
        try (var connection = connect(topic.name().replace('.', '-'))) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            var anyLastWord = protocol == Protocol.OPENWIRE ? ".>" : ".#";
            var address = scenario.has(Feature.WILDCARD)
                    ? topic.address().replaceAll("\\.[^.]*$", anyLastWord)
                    : topic.address();
            var subscriber = session.createDurableSubscriber(
                    session.createTopic(address),
                    SUBSCRIPTION,
                    scenario.has(Feature.SELECTOR) ? "color = 'red'" : null,
                    scenario.has(Feature.NO_LOCAL));
            return receive(session, subscriber, count, Outcome.ACKNOWLEDGE, wait);
        }
    }

    void unsubscribe(Destination topic) throws JMSException {
        try (var connection = connect(topic.name().replace('.', '-'))) {
            connection.createSession(false, Session.AUTO_ACKNOWLEDGE).unsubscribe(SUBSCRIPTION);
        }
    }

    private static List<Received> receive(
            Session session, MessageConsumer consumer, int count, Outcome outcome, Duration wait) throws JMSException {
        var received = new ArrayList<Received>();
        while (received.size() < count) {
            var message = consumer.receive(wait.toMillis());
            if (message == null) {
                break;
            }
            var properties = new HashMap<String, Object>();
            for (Enumeration<?> names = message.getPropertyNames(); names.hasMoreElements(); ) {
                var name = (String) names.nextElement();
                properties.put(name, message.getObjectProperty(name));
            }
            received.add(Received.of(bodyOf(message), properties::get));
            if (outcome == Outcome.ACKNOWLEDGE) {
                session.commit();
            } else {
                session.rollback();
            }
        }
        return received;
    }

    private static String bodyOf(Message message) throws JMSException {
        if (message instanceof BytesMessage bytes) {
            var body = new byte[(int) bytes.getBodyLength()];
            bytes.readBytes(body);
            return new String(body, UTF_8);
        }
        return message instanceof TextMessage text ? Objects.toString(text.getText(), "") : "";
    }

    /** The options make every send wait for its confirmation, and every rollback reach the broker. */
    private Connection connect(String clientId) throws JMSException {
        var factory = switch (protocol) {
            case CORE ->
                new ActiveMQConnectionFactory("tcp://" + endpoint
                        + "?blockOnNonDurableSend=true&consumerWindowSize=0&producerWindowSize=-1&callTimeout=90000");
            case OPENWIRE ->
                ClassicClient.at("tcp://" + endpoint + "?jms.alwaysSyncSend=true&jms.watchTopicAdvisories=false"
                        + "&jms.redeliveryPolicy.maximumRedeliveries=0&jms.redeliveryPolicy.preDispatchCheck=false"
                        + "&wireFormat.maxInactivityDurationInitalDelay=90000");
            default ->
                new JmsConnectionFactory("amqp://" + endpoint
                        + "?jms.forceSyncSend=true&jms.prefetchPolicy.all=0&jms.connectTimeout=90000");
        };
        var connection = factory.createConnection(login.secretId(), login.secretKey());
        if (!clientId.isEmpty()) {
            connection.setClientID(clientId);
        }
        connection.start();
        return connection;
    }

    private XAConnection connectXa() throws JMSException {
        return new ActiveMQXAConnectionFactory("tcp://" + endpoint + "?callTimeout=90000")
                .createXAConnection(login.secretId(), login.secretKey());
    }
}
