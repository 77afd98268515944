/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.bench.PlainArtemis;
import io.quorummq.core.credential.Credential;
import io.quorummq.torture.load.JmsReceivingClient.ConsumerSource;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.client.ClientSessionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQConnection;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that work left half done by an unchecked exception, which the Artemis client can throw during failover, is
 * never included in a later commit.
 */
final class UncheckedFailureTest {
    private static final String QUEUE = "q";
    private static final String FAILING_OVER = "AMQ219061: Cannot send a packet while channel is failing over.";

    private PlainArtemis broker;
    private FailingFactory factory;
    private JmsSendingClient sender;
    private JmsReceivingClient receiver;

    @BeforeEach
    void open() throws Exception {
        broker = new PlainArtemis();
        factory = new FailingFactory("tcp://127.0.0.1:" + broker.port());
        sender = new JmsSendingClient(link(), LoadDestination.queue(QUEUE));
        receiver = new JmsReceivingClient(link(), ConsumerSource.queue(QUEUE), 10);
    }

    @AfterEach
    void close() {
        sender.close();
        receiver.close();
        factory.close();
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"createTextMessage second", "commit"})
    void failedTransactionIsNotCommittedWithNextOne(String call) throws Exception {
        factory.failing = call::equals;
        assertThatThrownBy(() -> send("first", "second")).hasMessage(FAILING_OVER);
        factory.failing = any -> false;
        sender.recover();

        send("next");

        assertThat(receiveUpTo("next")).containsExactly("next");
    }

    @Test
    void messagesOfFailedRollbackAreNotCommittedWithNextTransaction() throws Exception {
        factory.failing = "rollback"::equals;
        assertThatThrownBy(() -> sender.sendAndRollBack(List.of("withdrawn"))).hasMessage(FAILING_OVER);
        sender.recover();

        send("next");

        assertThat(receiveUpTo("next")).containsExactly("next");
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "rollback"})
    void messagesHeldByFailedConsumerAreRedelivered(String call) throws Exception {
        send("held");
        receiveUpTo("held");
        factory.failing = name -> name.equals(call) || name.equals("close");

        assertThatThrownBy(call.equals("commit") ? () -> receiver.delete(List.of()) : receiver::rollBackReceived)
                .hasMessage(FAILING_OVER);
        receiver.recover();

        assertThat(receiveUpTo("held")).containsExactly("held");
    }

    private LoadJmsConnection link() {
        return new LoadJmsConnection(factory, new Credential("AKIDany", "any"), new ConnectionLossDetector(() -> {}));
    }

    private void send(String... bodies) throws JMSException {
        sender.sendAtomically(List.of(bodies), Duration.ZERO, () -> {});
    }

    private List<String> receiveUpTo(String last) {
        var bodies = new ArrayList<String>();
        await().pollInSameThread().atMost(Duration.ofSeconds(30)).until(() -> {
            receiver.receive().forEach(one -> bodies.add(one.body()));
            return bodies.contains(last);
        });
        return bodies;
    }

    /**
     * A connection factory whose sessions throw instead of executing selected calls. A call is identified by its method
     * name and its text argument, if any.
     */
    @SuppressWarnings("serial")
    private static final class FailingFactory extends ActiveMQConnectionFactory {
        private volatile Predicate<String> failing = any -> false;

        FailingFactory(String url) {
            super(url);
        }

        @Override
        public Connection createConnection(String user, String password) throws JMSException {
            return new ActiveMQConnection(this, user, password, 0, null, 0, 0, false, false, sessions()) {
                @Override
                public synchronized Session createSession(int mode) throws JMSException {
                    return failingAtTimes(super.createSession(mode));
                }
            };
        }

        private ClientSessionFactory sessions() throws JMSException {
            try {
                return getServerLocator().createSessionFactory();
            } catch (Exception e) {
                throw new JMSException("not connected", null, e);
            }
        }

        private Session failingAtTimes(Session session) {
            return (Session) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Session.class}, (proxy, method, arguments) -> {
                        var text = arguments != null && arguments[0] instanceof String first ? " " + first : "";
                        if (failing.test(method.getName() + text)) {
                            throw new IllegalStateException(FAILING_OVER);
                        }
                        return method.invoke(session, arguments);
                    });
        }
    }
}
