/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import jakarta.jms.CompletionListener;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of the fault-injection test over JMS with any protocol, either as
 * individually acknowledged messages or as several messages in a transaction.
 */
final class JmsSendingClient
        implements SendingClient,
                SendingClient.PipeliningClient,
                SendingClient.StreamingClient,
                SendingClient.RollbackClient {
    static final String DUPLICATE_ID = "_AMQ_DUPL_ID";
    private static final int ACKNOWLEDGEMENT_SECONDS_MAX = 60;

    private final LoadJmsConnection link;
    private final LoadDestination outlet;
    private @Nullable JmsProducerSession single;
    private @Nullable JmsProducerSession together;

    JmsSendingClient(LoadJmsConnection link, LoadDestination outlet) {
        this.link = link;
        this.outlet = outlet;
    }

    @Override
    public List<String> copiesOf(String producer) {
        return outlet.copiesOf(producer);
    }

    @Override
    public void send(String body, Duration delay) throws JMSException {
        link.callRecordingFailure(() -> single().send(body, delay));
    }

    @Override
    public void sendPipelined(List<String> bodies, Duration delay) throws Exception {
        try {
            var sending = single();
            sending.producer().setDeliveryDelay(delay.toMillis());
            var answers = new ArrayList<PendingSendResult>();
            for (var body : bodies) {
                var answer = new PendingSendResult(new CompletableFuture<>());
                sending.producer().send(outlet.message(sending.session(), body), answer);
                answers.add(answer);
            }
            for (var answer : answers) {
                var _ = answer.message().get(ACKNOWLEDGEMENT_SECONDS_MAX, TimeUnit.SECONDS);
            }
        } catch (JMSException | RuntimeException e) {
            throw link.recordFailure(e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof JMSException refused ? link.recordFailure(refused) : e;
        }
    }

    /**
     * Sends all but the last message as non-persistent. JMS clients do not wait for such messages, and a queue stores
     * them like any other.
     */
    @Override
    public void stream(List<String> bodies) throws JMSException {
        link.callRecordingFailure(() -> {
            var sending = single();
            var producer = sending.producer();
            producer.setDeliveryDelay(0);
            for (var body : bodies.subList(0, bodies.size() - 1)) {
                var message = outlet.message(sending.session(), body);
                producer.send(message, DeliveryMode.NON_PERSISTENT, producer.getPriority(), producer.getTimeToLive());
            }
            sending.send(bodies.getLast(), Duration.ZERO);
        });
    }

    @Override
    public void sendOnce(String body, String id) throws JMSException {
        link.callRecordingFailure(() -> {
            var sending = single();
            var message = outlet.message(sending.session(), body);
            message.setStringProperty(DUPLICATE_ID, id);
            sending.producer().setDeliveryDelay(0);
            sending.producer().send(message);
        });
    }

    @Override
    public void sendAtomically(List<String> bodies, Duration delay, Runnable beforeCommit) throws JMSException {
        link.callRecordingFailure(() -> {
            var session = sendUncommitted(bodies, delay);
            beforeCommit.run();
            session.commit();
        });
    }

    @Override
    public void sendAndRollBack(List<String> bodies) throws JMSException {
        link.callRecordingFailure(() -> link.rollBack(sendUncommitted(bodies, Duration.ZERO)));
    }

    private Session sendUncommitted(List<String> bodies, Duration delay) throws JMSException {
        var sending = together();
        try {
            for (var body : bodies) {
                sending.send(body, delay);
            }
        } catch (JMSException | RuntimeException e) {
            link.rollBackAfter(e, sending.session());
            throw e;
        }
        return sending.session();
    }

    private JmsProducerSession single() throws JMSException {
        var made = single;
        if (made == null) {
            made = producing(Session.AUTO_ACKNOWLEDGE);
            single = made;
        }
        return made;
    }

    private JmsProducerSession together() throws JMSException {
        var made = together;
        if (made == null) {
            made = producing(Session.SESSION_TRANSACTED);
            together = made;
        }
        return made;
    }

    private JmsProducerSession producing(int mode) throws JMSException {
        var session = link.session(mode);
        return new JmsProducerSession(outlet, session, session.createProducer(outlet.destination(session)));
    }

    @Override
    public void recover() {
        if (link.closeIfUnusable()) {
            single = null;
            together = null;
        }
    }

    @Override
    public void close() {
        link.close();
    }

    /** The pending result of an asynchronous send. */
    private record PendingSendResult(CompletableFuture<Message> message) implements CompletionListener {
        @Override
        public void onCompletion(Message sent) {
            message.complete(sent);
        }

        @Override
        public void onException(Message sent, Exception failure) {
            message.completeExceptionally(failure);
        }
    }

    /** A session and its producer. */
    private record JmsProducerSession(LoadDestination outlet, Session session, MessageProducer producer) {
        void send(String body, Duration delay) throws JMSException {
            producer.setDeliveryDelay(delay.toMillis());
            producer.send(outlet.message(session, body));
        }
    }
}
