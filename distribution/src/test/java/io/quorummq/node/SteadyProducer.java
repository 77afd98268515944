/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Sends numbered messages over AMQP in the background, failing over between the given nodes. */
final class SteadyProducer implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Connection connection;
    private final Session session;
    private final Queue queue;
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final CountDownLatch stop = new CountDownLatch(1);
    private final FutureTask<Integer> sending = new FutureTask<>(this::send);

    SteadyProducer(ShardedCluster cluster, Credential login, String address) throws JMSException {
        var urls = cluster.runningNodes().stream()
                .map(node -> "amqp://127.0.0.1:" + cluster.port(node, Port.AMQP))
                .collect(Collectors.joining(","));
        connection = new JmsConnectionFactory("failover:(" + urls + ")?failover.maxReconnectDelay=500")
                .createConnection(login.secretId(), login.secretKey());
        connection.start();
        session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        queue = session.createQueue(address);
        new Thread(sending, "steady-producer").start();
    }

    private int send() throws JMSException, InterruptedException {
        var producer = session.createProducer(queue);
        var count = 0;
        while (!stop.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
            var body = Integer.toString(count++);
            producer.send(session.createTextMessage(body));
            confirmed.add(body);
        }
        return count;
    }

    /** Stops sending, and checks that no send failed and that the queue delivers every confirmed message. */
    void stopAndVerify() throws Exception {
        stop.countDown();
        assertThat(sending.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isPositive();
        var consumer = session.createConsumer(queue);
        while (!confirmed.isEmpty()) {
            var message = consumer.receive(PATIENCE.toMillis());
            assertThat(message).as("the confirmed messages %s", confirmed).isNotNull();
            confirmed.remove(message.getBody(String.class));
        }
    }

    @Override
    public void close() throws JMSException {
        stop.countDown();
        connection.close();
    }
}
