/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.warmup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorummq.control.shard.ActiveBroker;
import io.quorummq.core.Limits;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.HttpSignature;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.ShardLeader;
import io.quorummq.rest.http.CmqHttpServer;
import io.quorummq.rest.http.JsonResponseCodec;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.RestSettings;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * The clients that generate load over each protocol during a {@link LeaderWarmup}. They stop as soon as the warm-up is no
 * longer wanted.
 */
final class WarmupClients {
    /** Each round consumes half as many messages as it adds, so that the next round starts with a paged backlog. */
    static final String PAGED_QUEUE = "rehearsal-paged";

    private static final int BODY_BYTES = 1024;
    private static final int WAIT_SECONDS_MAX = 30;
    private static final String PATH = "/v2/index.php";

    private final ActiveBroker broker;
    private final Credential credential;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final BooleanSupplier wanted;

    WarmupClients(
            ActiveBroker broker,
            Credential credential,
            InstantSource clock,
            RandomGenerator random,
            BooleanSupplier wanted) {
        this.broker = broker;
        this.credential = credential;
        this.clock = clock;
        this.random = random;
        this.wanted = wanted;
    }

    /** Sends messages over each protocol. Some are left in their queues for the next round's leader to recover. */
    void generateLoad(QueueName queue, int messages) throws Exception {
        if (wanted.getAsBoolean()) {
            sendOverCmq(queue, messages / 2);
        }
        if (wanted.getAsBoolean()) {
            sendOverAmqp(messages);
        }
        if (wanted.getAsBoolean()) {
            sendPaged(messages / 2);
        }
        if (wanted.getAsBoolean()) {
            sendOverCore(queue, messages / 2);
        }
    }

    private void sendOverCmq(QueueName name, int messages) throws Exception {
        var settings = RestSettings.of(Map.of("host", "127.0.0.1", "port", "0"), MemoryBudget.ofThisProcess());
        Supplier<Optional<Broker>> active = () -> Optional.of(broker.broker());
        var queues = new CmqQueueService(active, Limits.DEFAULT);
        var queue = await(queues.create(name, AttributeChanges.none()));
        var requests = new RequestRouter(
                settings.requests(),
                queues,
                ShardLeader.singleNode(active),
                new JsonResponseCodec(false),
                random,
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
        try (var http = new CmqHttpServer(settings, requests, secretId -> Optional.of(credential), clock)) {
            http.start();
            var endpoint = http.endpoints().get(0);
            var send = signedSend(endpoint, name);
            for (int i = 0; i < messages && wanted.getAsBoolean(); i++) {
                post(endpoint.resolve(PATH), send);
                if (i % 4 == 0) {
                    var received = await(queue.receive(2, Duration.ofSeconds(WAIT_SECONDS_MAX)));
                    await(queue.delete(received.stream().map(Delivery::handle).toList()));
                }
            }
        }
    }

    private static <T> T await(CompletionStage<T> stage)
            throws ExecutionException, InterruptedException, TimeoutException {
        return stage.toCompletableFuture().get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private byte[] signedSend(URI endpoint, QueueName queue) {
        var parameters = Map.of(
                "Action", "SendMessage",
                "Nonce", "1",
                "SecretId", credential.secretId(),
                "Timestamp", Long.toString(clock.instant().getEpochSecond()),
                "queueName", queue.value(),
                "msgBody", "x".repeat(BODY_BYTES));
        return new HttpSignature()
                .signedForm(credential, "POST", endpoint.resolve(PATH), parameters)
                .getBytes(UTF_8);
    }

    private static void post(URI address, byte[] form) throws IOException {
        var call = address.toURL().openConnection(Proxy.NO_PROXY);
        call.setReadTimeout(WAIT_SECONDS_MAX * 1000);
        call.setDoOutput(true);
        try (var out = call.getOutputStream()) {
            out.write(form);
        }
        try (var in = call.getInputStream()) {
            in.readAllBytes();
        }
    }

    /** Simulates clients that all reconnect after a leader failure and send the messages that they have buffered. */
    private void sendOverAmqp(int messages) throws JMSException, InterruptedException {
        var body = new byte[BODY_BYTES];
        var arrived = new Semaphore(0);
        try (var receiving = amqp().createContext(credential.secretId(), credential.secretKey());
                var sending = receiving.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            var queue = receiving.createQueue("rehearsal-jms");
            var waiting = receiving.createQueue("rehearsal-backlog");
            receiving.createConsumer(queue).setMessageListener(message -> arrived.release());
            var producer = sending.createProducer();
            var sent = 0;
            for (; sent < messages && wanted.getAsBoolean(); sent++) {
                producer.send(queue, body).send(waiting, body);
            }
            if (!arrived.tryAcquire(sent, WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                throw new JMSException((sent - arrived.availablePermits())
                        + " messages did not arrive at the JMS consumer of the leader warm-up within "
                        + WAIT_SECONDS_MAX + " s");
            }
        }
    }

    private void sendPaged(int messages) {
        try (var context = amqp().createContext(credential.secretId(), credential.secretKey())) {
            var queue = context.createQueue(PAGED_QUEUE);
            var producer = context.createProducer();
            for (var sent = 0; sent < messages && wanted.getAsBoolean(); sent++) {
                producer.send(queue, new byte[BODY_BYTES]);
            }
            var consumer = context.createConsumer(queue);
            for (var received = 0; received < messages / 2 && wanted.getAsBoolean(); received++) {
                if (consumer.receive(WAIT_SECONDS_MAX * 1000L) == null) {
                    throw new IllegalStateException("a paged message did not arrive at the JMS consumer of the leader"
                            + " warm-up within " + WAIT_SECONDS_MAX + " s");
                }
            }
        }
    }

    private JmsConnectionFactory amqp() {
        return new JmsConnectionFactory("amqp://" + address() + "?jms.forceAsyncSend=true");
    }

    private void sendOverCore(QueueName queue, int messages) throws Exception {
        try (var locator = ActiveMQClient.createServerLocator("tcp://" + address() + "?useGlobalPools=false");
                var connection = locator.createSessionFactory();
                var session = connection.createSession(
                        credential.secretId(), credential.secretKey(), false, true, true, false, 0);
                var producer = session.createProducer(queue.value())) {
            for (int i = 0; i < messages && wanted.getAsBoolean(); i++) {
                producer.send(
                        session.createMessage(Message.BYTES_TYPE, true).writeBodyBufferBytes(new byte[BODY_BYTES]));
            }
        }
    }

    private String address() {
        return "127.0.0.1:" + broker.port(BrokerConfiguration.SECLUDED);
    }
}
