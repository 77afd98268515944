/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** One listener of each kind for each protocol. Each has its own connection, and restores it as an application would. */
@SuppressWarnings("try") // Each client library has its own exceptions.
final class SplitListeners implements AutoCloseable {
    static final String TOPIC = "z.news";
    static final List<String> QUEUE_PROTOCOLS = List.of("core", "amqp", "openwire", "stomp", "http");

    private static final int LOOPS_MAX = 16;
    private static final long RETRY_MILLIS = 200;

    private final ShardedCluster cluster;
    private final Credential login;
    private final int port;
    private final Map<String, Listener> listeners = new ConcurrentHashMap<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> clients = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService loops = Executors.newScheduledThreadPool(LOOPS_MAX);

    private record Listener(boolean isDurable, Set<String> received) {}

    private interface JmsConsumerFactory {
        MessageConsumer create(Session session) throws JMSException;
    }

    private interface Step {
        void run() throws Exception;
    }

    SplitListeners(ShardedCluster cluster, Credential login) {
        this.cluster = cluster;
        this.login = login;
        this.port = cluster.port("n1", Port.CORE);
    }

    static String queueOf(String protocol) {
        return "z-" + protocol;
    }

    void start() throws Exception {
        QUEUE_PROTOCOLS.forEach(protocol -> cluster.command("queue", "create", queueOf(protocol)));
        var endpoint = "127.0.0.1:" + port;
        jms("core", new ActiveMQConnectionFactory("tcp://" + endpoint + "?reconnectAttempts=-1&retryInterval=200"));
        jms("amqp", new JmsConnectionFactory("failover:(amqp://" + endpoint + ")?failover.maxReconnectDelay=200"));
        jms("openwire", ClassicClient.at("failover:(tcp://" + endpoint + ")?maxReconnectDelay=200"));
        stomp("queue", true, "/queue/" + queueOf("stomp"));
        stomp("durable", true, "/topic/" + TOPIC + " durable-subscription-name:all");
        stomp("non-durable", false, "/topic/" + TOPIC);
        stomp("wildcard", false, "/topic/z.#");
        mqtt("durable", true, "z/news");
        mqtt("durable-wildcard", true, "z/#");
        mqtt("shared", true, "$share/group/z/news");
        mqtt("non-durable", false, "z/news");
        mqtt("wildcard", false, "+/news");
        http();
    }

    /** Returns the durable listeners that lack the first text, and the others that lack the second. */
    List<String> lacking(String ofDurable, String ofOthers) {
        return listeners.entrySet().stream()
                .filter(entry ->
                        !entry.getValue().received().contains(entry.getValue().isDurable() ? ofDurable : ofOthers))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the errors that have told a listener that its queue is gone. */
    List<String> deletions() {
        return errors.stream()
                .filter(error -> error.matches("(?s).*(deleted|not exist).*"))
                .toList();
    }

    private Set<String> register(String name, boolean isDurable) {
        var received = ConcurrentHashMap.<String>newKeySet();
        listeners.put(name, new Listener(isDurable, received));
        return received;
    }

    private void jms(String protocol, ConnectionFactory factory) throws JMSException {
        var isClassic = protocol.equals("openwire");
        var pattern = isClassic ? "z.>" : "z.#";
        jms(protocol + " queue", true, factory, it -> it.createConsumer(it.createQueue(queueOf(protocol))));
        jms(protocol + " durable", true, factory, it -> it.createDurableSubscriber(it.createTopic(TOPIC), "all"));
        jms(
                protocol + " durable wildcard",
                true,
                factory,
                it -> it.createDurableSubscriber(it.createTopic(pattern), "all"));
        jms(protocol + " non-durable", false, factory, it -> it.createConsumer(it.createTopic(TOPIC)));
        jms(protocol + " wildcard", false, factory, it -> it.createConsumer(it.createTopic("*.news")));
        if (!isClassic) {
            jms(
                    protocol + " shared durable",
                    true,
                    factory,
                    it -> it.createSharedDurableConsumer(it.createTopic(TOPIC), "all"));
            jms(protocol + " shared", false, factory, it -> it.createSharedConsumer(it.createTopic(TOPIC), "all"));
        }
    }

    private void jms(String name, boolean isDurable, ConnectionFactory factory, JmsConsumerFactory consumer)
            throws JMSException {
        var received = register(name, isDurable);
        var connection = factory.createConnection(login.secretId(), login.secretKey());
        clients.add(connection);
        connection.setClientID(name.replace(' ', '-'));
        connection.setExceptionListener(error -> errors.add(name + ": " + error));
        consumer.create(connection.createSession(false, Session.AUTO_ACKNOWLEDGE))
                .setMessageListener(message -> report(name, () -> received.add(((TextMessage) message).getText())));
        connection.start();
    }

    private void stomp(String kind, boolean isDurable, String destination) throws InterruptedException {
        var received = register("stomp " + kind, isDurable);
        var subscribed = new CountDownLatch(1);
        repeat("stomp " + kind, () -> {
            try (var client = new StompTestClient(port)) {
                clients.add(client);
                client.connect(login, "1.2", "client-id:stomp-" + kind);
                client.confirm("SUBSCRIBE id:1 ack:client-individual destination:" + destination);
                subscribed.countDown();
                while (!loops.isShutdown()) {
                    var message = client.receive();
                    received.add(message.getBody());
                    client.write("ACK" + StompTestClient.ackHeaders(message));
                }
            }
        });
        if (!subscribed.await(ShardedCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("failed to subscribe to " + destination + ": " + errors);
        }
    }

    /** A persistent session subscribes only once. */
    private void mqtt(String kind, boolean isDurable, String filter) throws Exception {
        var received = register("mqtt " + kind, isDurable);
        var client = new MqttClient("tcp://127.0.0.1:" + port, kind, new MemoryPersistence());
        clients.add(() -> {
            client.disconnectForcibly(0, 1, false);
            client.close(true);
        });
        client.setCallback(new MqttCallback() {
            @Override
            public void messageArrived(String topic, MqttMessage message) {
                received.add(new String(message.getPayload(), UTF_8));
            }

            @Override
            public void connectionLost(Throwable cause) {}

            @Override
            public void deliveryComplete(IMqttDeliveryToken token) {}
        });
        var options = new MqttConnectOptions();
        options.setUserName(login.secretId());
        options.setPassword(login.secretKey().toCharArray());
        options.setCleanSession(!isDurable);
        client.connect(options);
        client.subscribe(filter, 1);
        repeat("mqtt " + kind, () -> {
            if (!client.isConnected()) {
                client.connect(options);
                if (!isDurable) {
                    client.subscribe(filter, 1);
                }
            }
        });
    }

    private void http() {
        var received = register("http queue", true);
        var client = CmqClient.blocking(
                cluster.node("n1").cmqEndpoints().get(0), login, InstantSource.system(), new SecureRandom());
        clients.add(client);
        repeat(
                "http queue",
                () -> client.batchReceiveMessage(queueOf("http"), 16, Duration.ofSeconds(20))
                        .join()
                        .forEach(message -> received.add(message.body())));
    }

    private void repeat(String name, Step step) {
        var unused = loops.scheduleWithFixedDelay(() -> report(name, step), 0, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void report(String name, Step step) {
        try {
            step.run();
        } catch (Exception | AssertionError e) {
            errors.add(name + ": " + e);
        }
    }

    @Override
    public void close() {
        loops.shutdownNow();
        clients.forEach(client -> report("close", client::close));
    }
}
