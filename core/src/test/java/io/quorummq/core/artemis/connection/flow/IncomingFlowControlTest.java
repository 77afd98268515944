/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.memory.MemoryBudget;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateSessionMessage;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that data that clients have sent and the engine has not yet routed stays within its share of the memory budget.
 */
@Timeout(120)
final class IncomingFlowControlTest {
    private static final MemoryBudget BUDGET = new MemoryBudget(32 << 20);
    private static final long SHARE = BUDGET.bytes(MemoryBudget.Share.INCOMING_MESSAGES);
    private static final int PRODUCERS = 3;
    private static final int MESSAGES = 100;
    private static final int BODY_BYTES = 50_000;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> producers = new ArrayList<>();
    private final StallingObserverPlugin observer = new StallingObserverPlugin();
    private TestEngine engine;

    @BeforeEach
    void start(@TempDir Path home) {
        engine = TestEngine.with(home, "", EngineSettings.of(Map.of(), BUDGET));
        engine.restart(RawProducer::withProtocols);
        engine.server().registerBrokerPlugin(observer);
    }

    @AfterEach
    void stop() {
        observer.storage.complete(null);
        engine.close();
        threads.shutdownNow();
    }

    @Test
    void packetsThatAreReadyTogetherShareOneFlush() throws Exception {
        try (var factory = new ActiveMQConnectionFactory(url("tcp"));
                var _ = factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey())) {
            var connection = engine.server()
                    .getRemotingService()
                    .getConnections()
                    .iterator()
                    .next();
            var channel = ((NettyConnection) connection.getTransportConnection()).getChannel();
            var flushes = new AtomicInteger();
            channel.eventLoop()
                    .submit(() -> {
                        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void flush(ChannelHandlerContext context) {
                                flushes.incrementAndGet();
                                context.flush();
                            }
                        });
                        IntStream.range(0, 100)
                                .forEach(_ -> channel.writeAndFlush(Unpooled.EMPTY_BUFFER, channel.voidPromise()));
                    })
                    .sync();

            await().atMost(PATIENCE).until(() -> flushes.get() > 0);
            assertThat(flushes).hasValueLessThan(10);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp", "mqtt"})
    void streamingProducersArePausedWhileTheStorageIsStalled(String protocol) throws Exception {
        for (var i = 0; i < PRODUCERS; i++) {
            var id = "producer" + i;
            produce(() -> switch (protocol) {
                case "core" -> stream(new ActiveMQConnectionFactory(url("tcp") + "?producerWindowSize=-1"));
                case "amqp" -> stream(new JmsConnectionFactory(url("amqp")));
                default -> streamMqtt(id);
            });
        }

        await().atMost(PATIENCE).until(() -> observer.bytes.get() > SHARE && observer.paused() == PRODUCERS);
        assertThat(observer.bytes.get()).isLessThan(SHARE + PRODUCERS * 200_000);

        observer.storage.complete(null);
        awaitProducers();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stomp", "mqtt"})
    void largeFramesAreReadOneAtATimeWhenTheyDoNotFit(String protocol) throws Exception {
        observer.storage.complete(null);
        var body = "x".repeat(2 << 20);
        var isStomp = protocol.equals("stomp");
        var frame = isStomp ? RawProducer.stompSend("DLQ", body) : RawProducer.mqttPublish("DLQ", 1, body);
        var lastByte = new CompletableFuture<Void>();
        for (var i = 0; i < PRODUCERS; i++) {
            var client = isStomp ? RawProducer.stomp(engine) : RawProducer.mqtt(engine, "producer" + i);
            produce(() -> {
                try (client) {
                    client.write(frame.substring(0, frame.length() - 1));
                    lastByte.join();
                    client.write(frame.substring(frame.length() - 1));
                    return assertThat(client.read(4)).isEqualTo(isStomp ? "RECE" : "@\2\0\1");
                }
            });
        }

        await().atMost(PATIENCE)
                .until(() -> observer.bytes.get() > body.length() && observer.paused() == PRODUCERS - 1);
        assertThat(observer.bytes.get()).isLessThan(SHARE + body.length() + PRODUCERS * 300_000);

        lastByte.complete(null);
        awaitProducers();
        await().atMost(PATIENCE).until(() -> engine.gate("DLQ").getMessageCount() == PRODUCERS);
    }

    @Test
    void coreFrameTooLargeForHeapClosesConnection() throws Exception {
        try (var client = new RawProducer(engine)) {
            var login = new CreateSessionMessage(
                    "name",
                    10,
                    136,
                    TestEngine.CREDENTIAL.secretId(),
                    TestEngine.CREDENTIAL.secretKey(),
                    100,
                    false,
                    true,
                    true,
                    false,
                    -1,
                    null);
            login.setChannelID(1);
            client.write("ARTEMIS" + login.encode(null).byteBuf().toString(ISO_8859_1));
            // A real client waits for its session too. Before the login, a much smaller limit applies.
            await().atMost(PATIENCE).until(() -> engine.server().getSessionByID("name") != null);
            client.write("\177\0\0\0");
            try {
                client.write("x".repeat(5 << 20));
            } catch (IOException closed) {
                // The broker may close the connection before everything is written.
            }

            await().atMost(PATIENCE)
                    .until(() -> observer.channels.size() == 1
                            && !observer.channels.get(0).isActive());
            assertThat(observer.bytes.get())
                    .isBetween(BUDGET.heapBytes() / 8 - 100_000, BUDGET.heapBytes() / 8 + 100_000);
        }
    }

    private void produce(Callable<?> producer) {
        producers.add(threads.submit(producer));
    }

    private void awaitProducers() throws Exception {
        for (var producer : producers) {
            producer.get();
        }
    }

    private String url(String scheme) {
        return scheme + "://127.0.0.1:" + engine.port();
    }

    private boolean stream(ConnectionFactory factory) throws Exception {
        try (var connection =
                factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey())) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue("DLQ"));
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            for (var i = 0; i < MESSAGES; i++) {
                var message = session.createBytesMessage();
                message.writeBytes(new byte[BODY_BYTES]);
                producer.send(message);
            }
            return awaitAllMessages();
        }
    }

    private boolean streamMqtt(String clientId) throws IOException {
        try (var client = RawProducer.mqtt(engine, clientId)) {
            for (var i = 0; i < MESSAGES; i++) {
                client.write(RawProducer.mqttPublish("DLQ", 0, "x".repeat(BODY_BYTES)));
            }
            return awaitAllMessages();
        }
    }

    private boolean awaitAllMessages() {
        await().atMost(PATIENCE).until(() -> engine.gate("DLQ").getMessageCount() == PRODUCERS * MESSAGES);
        return true;
    }

    /** Counts the bytes that the engine reads, and blocks sends to simulate stalled storage. */
    private static final class StallingObserverPlugin implements ActiveMQServerPlugin {
        final CompletableFuture<Void> storage = new CompletableFuture<>();
        final List<Channel> channels = new CopyOnWriteArrayList<>();
        final AtomicLong bytes = new AtomicLong();

        @Override
        public void afterCreateConnection(RemotingConnection connection) {
            var channel = ((NettyConnection) connection.getTransportConnection()).getChannel();
            channels.add(channel);
            channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object data) {
                    bytes.addAndGet(((ByteBuf) data).readableBytes());
                    context.fireChannelRead(data);
                }
            });
        }

        @Override
        public void beforeSend(
                ServerSession session, Transaction tx, Message message, boolean direct, boolean noAutoCreateQueue) {
            storage.join();
        }

        long paused() {
            return channels.stream()
                    .filter(channel -> !channel.config().isAutoRead())
                    .count();
        }
    }
}
