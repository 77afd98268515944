/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqReply;
import io.quorummq.config.Port;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.localcluster.LocalCluster;
import jakarta.jms.JMSContext;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;

/**
 * A sample application that gives an operator something to look at: CMQ and JMS queues, a topic, and a steady flow of
 * orders.
 */
final class SampleShopApplication implements AutoCloseable {
    private final CmqClient cmq;
    private final ActiveMQConnectionFactory factory;
    private final JMSContext jms;
    private final JMSContext warehouse;
    private final ScheduledExecutorService customers = Executors.newSingleThreadScheduledExecutor();

    SampleShopApplication(LocalCluster cluster) {
        var user = cluster.access().credential();
        cmq = cluster.cmq(cluster.followers().get(0));
        cmq.createQueue("orders", Map.of()).join();
        cmq.createQueue("invoices", Map.of("trace", "1", "rewindSeconds", "3600"))
                .join();
        cmq.createQueue("reminders", Map.of()).join();
        cmq.batchSendMessage("reminders", Collections.nCopies(12, "pay soon"), Duration.ofHours(1))
                .join();
        call("CreateTopic", Map.of("topicName", "prices"));
        call(
                "Subscribe",
                Map.of(
                        "topicName",
                        "prices",
                        "subscriptionName",
                        "to-orders",
                        "protocol",
                        "queue",
                        "endpoint",
                        "orders"));
        factory = new ActiveMQConnectionFactory(
                "tcp://" + cluster.leader().orElseThrow().at(Port.CORE), user.secretId(), user.secretKey());
        jms = factory.createContext(JMSContext.SESSION_TRANSACTED);
        warehouse = factory.createContext();
        warehouse.setClientID("warehouse");
        warehouse
                .createDurableConsumer(warehouse.createTopic("prices"), "labels")
                .close();
        warehouse.createConsumer(warehouse.createQueue("orders")).setMessageListener(order -> {});
        var random = new Random(1);
        BackgroundTasks.every(
                customers,
                Duration.ofMillis(500),
                () -> cmq.batchSendMessage(
                                "orders", Collections.nCopies(random.nextInt(1, 9), "order"), Duration.ofSeconds(2))
                        .join());
    }

    CmqClient cmq() {
        return cmq;
    }

    CmqReply call(String action, Map<String, String> parameters) {
        return cmq.call(action, parameters).join();
    }

    /** Sends messages that have the property {@code note}. */
    void send(String queue, String note, String... bodies) {
        var producer = jms.createProducer().setProperty("note", note);
        var destination = jms.createQueue(queue);
        Stream.of(bodies).forEach(body -> producer.send(destination, body));
        jms.commit();
    }

    void send(String queue, byte[] body) {
        jms.createProducer().send(jms.createQueue(queue), body);
        jms.commit();
    }

    /**
     * Sends messages to a queue that dead-letters after one delivery attempt, fails to process each one, and returns
     * their bodies.
     */
    List<String> deadLetter(String queue, int count) {
        var bodies = IntStream.range(0, count)
                .mapToObj(n -> "{\"order\":" + (4700 + n) + ",\"amount\":19.90,\"account\":9007199254740993}")
                .toList();
        send(queue, "express", bodies.toArray(String[]::new));
        try (var consumer = jms.createConsumer(jms.createQueue(queue))) {
            bodies.forEach(body -> assertThat(consumer.receive(TestCluster.PATIENCE.toMillis()))
                    .isNotNull());
            jms.rollback();
        }
        return bodies;
    }

    /** Returns the bodies of the visible messages. */
    List<String> bodies(String queue) {
        return call("BrowseMessages", Map.of("queueName", queue, "limit", "100")).objects("msgList").stream()
                .map(message -> (String) message.get("body"))
                .toList();
    }

    /** Disconnects the JMS clients and stops the flow of orders. */
    void stopTraffic() {
        customers.shutdown();
        warehouse.close();
        jms.close();
        factory.close();
    }

    @Override
    public void close() {
        stopTraffic();
        cmq.close();
    }
}
