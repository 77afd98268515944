/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.retry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.credential.Credential;
import io.quorummq.jms.QuorumMqConnectionFactory;
import io.quorummq.model.RestClient;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.StompTestClient;
import io.quorummq.system.LossyProxy;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.client.Client;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.apache.qpid.protonj2.client.Delivery;
import org.apache.qpid.protonj2.client.DeliveryState;
import org.apache.qpid.protonj2.client.ErrorCondition;
import org.apache.qpid.protonj2.client.Receiver;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttPersistable;
import org.eclipse.paho.client.mqttv3.MqttPersistenceException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.jspecify.annotations.Nullable;

/** An application that consumes one queue, reconnects whenever it has lost its connection, and reports its deliveries. */
@SuppressWarnings("try") // Each client library has its own exceptions.
final class Worker implements AutoCloseable {
    private final Site site;
    private final String queue;
    private final Predicate<String> fails;
    private final List<Instant> failures = new CopyOnWriteArrayList<>();
    private final Set<String> processed = ConcurrentHashMap.newKeySet();
    private final Thread thread;
    private volatile boolean isClosed;
    private volatile @Nullable Throwable error;

    /** The node to which a worker connects. */
    record Site(int port, RestClient rest) {
        Credential login() {
            return rest.login();
        }
    }

    /** One run of the application, which ends with its connection or when its thread is interrupted. */
    interface Program {
        void run(Worker worker) throws Exception;
    }

    /** The JMS libraries. */
    enum Library {
        // Each crashed listener keeps a thread, and the global pool has few.
        CORE("tcp://%s?useGlobalPools=false", ActiveMQConnectionFactory::new),
        QPID("amqp://%s", JmsConnectionFactory::new),
        QPID_WITH_LIMIT("amqp://%s?jms.redeliveryPolicy.maxRedeliveries=2", JmsConnectionFactory::new),
        ADAPTER("quorummq://%s", QuorumMqConnectionFactory::new),
        CLASSIC("tcp://%s?jms.redeliveryPolicy.maximumRedeliveries=0", ClassicClient::at),
        CLASSIC_WITH_LIMIT("tcp://%s?jms.redeliveryPolicy.maximumRedeliveries=2", ClassicClient::at);

        private final String uri;

        @SuppressWarnings("ImmutableEnumChecker")
        private final Function<String, ConnectionFactory> factory;

        Library(String uri, Function<String, ConnectionFactory> factory) {
            this.uri = uri;
            this.factory = factory;
        }

        Connection connect(int port, Credential login) throws JMSException {
            return factory.apply(uri.formatted("127.0.0.1:" + port))
                    .createConnection(login.secretId(), login.secretKey());
        }
    }

    /** What a listener does with a message that it cannot process. */
    interface JmsFailure {
        void occur(Session session) throws JMSException;
    }

    /** Starts a worker that fails on the matching bodies. */
    Worker(Site site, String queue, Program program, Predicate<String> fails) {
        this.site = site;
        this.queue = queue;
        this.fails = fails;
        // Unlike that of a platform thread, its interruption also ends a read from a socket.
        this.thread = Thread.ofVirtual().start(() -> {
            try {
                while (!isClosed) {
                    program.run(this);
                }
            } catch (Exception | AssertionError e) {
                error = isClosed ? null : e;
            }
        });
    }

    /** Returns the time of each failure so far. */
    List<Instant> failures() {
        if (error != null) {
            throw new IllegalStateException("the worker of " + queue + " has ended", error);
        }
        return List.copyOf(failures);
    }

    Set<String> processed() {
        return processed;
    }

    private boolean process(String body) {
        var hasFailed = fails.test(body);
        if (hasFailed) {
            failures.add(Instant.now());
        } else {
            processed.add(body);
        }
        return !hasFailed;
    }

    static Program listener(Library library, int mode, JmsFailure failure) {
        return worker -> {
            try (var connection = library.connect(worker.site.port(), worker.site.login())) {
                worker.listen(connection, mode, failure);
                awaitClose();
            }
        };
    }

    static Program crashing(Library library) {
        return worker -> {
            var hasCrashed = new CountDownLatch(1);
            var isCut = new Semaphore(0);
            Connection connection;
            try (var proxy = new LossyProxy(worker.site.port())) {
                connection = library.connect(proxy.port(), worker.site.login());
                worker.listen(connection, Session.AUTO_ACKNOWLEDGE, _ -> {
                    hasCrashed.countDown();
                    isCut.acquireUninterruptibly();
                });
                hasCrashed.await();
            }
            // The listener stays blocked, as in a process that is gone.
            Thread.ofVirtual().start(() -> closeBroken(connection));
        };
    }

    private static void closeBroken(Connection connection) {
        try {
            connection.close();
        } catch (JMSException expected) {
            // Its socket is closed.
        }
    }

    private void listen(Connection connection, int mode, JmsFailure failure) throws JMSException {
        var session = connection.createSession(mode == Session.SESSION_TRANSACTED, mode);
        session.createConsumer(session.createQueue(queue)).setMessageListener(message -> {
            try {
                if (!process(((TextMessage) message).getText())) {
                    failure.occur(session);
                }
            } catch (JMSException e) {
                error = e;
            }
        });
        connection.start();
    }

    /** Settles with the given outcome. */
    static Program amqp(DeliveryState outcome) {
        return worker -> {
            try (var client = Client.create()) {
                var receiver = worker.openReceiver(client, worker.site.port());
                while (true) {
                    worker.awaitFailure(receiver).disposition(outcome, true);
                }
            }
        };
    }

    static Program amqpCrashing() {
        return worker -> {
            try (var client = Client.create();
                    var proxy = new LossyProxy(worker.site.port())) {
                worker.awaitFailure(worker.openReceiver(client, proxy.port()));
            }
        };
    }

    /** Sends its acknowledgements only when it is idle. */
    static Program amqpCrashingWithBufferedAcks() {
        return amqpCrashingInBatch(0);
    }

    /** Acknowledges when it has no message to process and at least the given number are processed. */
    static Program amqpCrashingInBatch(int size) {
        return worker -> {
            try (var client = Client.create();
                    var proxy = new LossyProxy(worker.site.port())) {
                var receiver = worker.openReceiver(client, proxy.port());
                var buffered = new ArrayDeque<Delivery>();
                while (true) {
                    var delivery = receiver.receive(300, TimeUnit.MILLISECONDS);
                    if (delivery != null) {
                        if (!worker.process(String.valueOf(delivery.message().body()))) {
                            return;
                        }
                        buffered.add(delivery);
                    }
                    var isComplete = delivery == null && buffered.size() >= size;
                    while (isComplete && !buffered.isEmpty()) {
                        buffered.remove().accept();
                    }
                }
            }
        };
    }

    static Program amqpClosing(@Nullable ErrorCondition error) {
        return worker -> {
            try (var client = Client.create()) {
                var receiver = worker.openReceiver(client, worker.site.port());
                worker.awaitFailure(receiver);
                if (error == null) {
                    receiver.close();
                } else {
                    receiver.close(error);
                }
            }
        };
    }

    /** The link has no default outcome, like those of rhea and go-amqp. */
    private Receiver openReceiver(Client client, int port) throws Exception {
        var login = new ConnectionOptions()
                .user(site.login().secretId())
                .password(site.login().secretKey());
        var options = new ReceiverOptions().autoAccept(false);
        options.sourceOptions().defaultOutcome(null);
        return client.connect("127.0.0.1", port, login).openReceiver(queue, options);
    }

    private Delivery awaitFailure(Receiver receiver) throws Exception {
        var delivery = receiver.receive();
        for (; process(String.valueOf(delivery.message().body())); delivery = receiver.receive()) {
            delivery.accept();
        }
        return delivery;
    }

    static Program stomp(boolean crashes) {
        return worker -> {
            try (var proxy = new LossyProxy(worker.site.port());
                    var client = new StompTestClient(proxy.port())) {
                client.connect(worker.site.login(), "1.2", "");
                client.confirm("SUBSCRIBE id:1 ack:client-individual destination:/queue/" + worker.queue);
                while (!worker.isClosed) {
                    var message = client.receive();
                    var isProcessed = worker.process(message.getBody());
                    if (!isProcessed && crashes) {
                        return;
                    }
                    client.write((isProcessed ? "ACK" : "NACK") + StompTestClient.ackHeaders(message));
                }
            }
        };
    }

    static Program mqttCrashing(int qos) {
        return worker -> {
            var options = new MqttConnectOptions();
            options.setUserName(worker.site.login().secretId());
            options.setPassword(worker.site.login().secretKey().toCharArray());
            options.setCleanSession(true);
            var hasCrashed = new CountDownLatch(1);
            // With QoS 2, the library stores a message and takes it over before the application sees it.
            var store = new MemoryPersistence() {
                @Override
                public void put(String key, MqttPersistable message) throws MqttPersistenceException {
                    var _ = worker.process(new String(message.getPayloadBytes(), UTF_8));
                    hasCrashed.countDown();
                    throw new MqttPersistenceException();
                }
            };
            MqttClient client;
            try (var proxy = new LossyProxy(worker.site.port())) {
                client = new MqttClient("tcp://" + proxy.at(), worker.queue, store);
                client.setManualAcks(true);
                client.connect(options);
                client.subscribe(worker.queue, qos, (_, message) -> {
                    if (!worker.process(new String(message.getPayload(), UTF_8))) {
                        hasCrashed.countDown();
                    }
                });
                hasCrashed.await();
            }
            await().until(() -> !client.isConnected());
            client.close(true);
        };
    }

    /**
     * Receives in batches.
     *
     * @param operation the end of the request's path for a failed message, or null to let the leases expire
     */
    static Program http(@Nullable String operation) {
        return worker -> {
            var path = "/queues/" + worker.queue;
            var rest = worker.site.rest();
            var hasCrashed = false;
            for (var message : rest.call("POST", path + "/receive?waitSeconds=5&maxMessages=16&visibilityTimeout=600")
                    .rows("messages")) {
                var lease = path + "/leases/" + message.text("receiptHandle");
                if (!hasCrashed && worker.process(message.text("body"))) {
                    rest.call("DELETE", lease);
                } else if (operation != null) {
                    rest.call("POST", lease + operation);
                } else {
                    // A lease that is short from the start could also expire on a slow machine.
                    hasCrashed = true;
                    rest.call("POST", lease + "/extend?visibilityTimeout=1");
                }
            }
        };
    }

    private static void awaitClose() throws InterruptedException {
        new CountDownLatch(1).await();
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
