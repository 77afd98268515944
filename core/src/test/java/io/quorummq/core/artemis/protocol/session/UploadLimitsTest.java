/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import static io.quorummq.core.artemis.engine.TestEngine.CREDENTIAL;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.SmallDisk;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.testing.RemoteMode;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.OutputStreamOptions;
import org.apache.qpid.protonj2.client.StreamTracker;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the limits of a queue and of the disk apply while a large message arrives, and that no part of it remains. */
final class UploadLimitsTest {
    private static final String CORE = "tcp://127.0.0.1:%d";
    private static final String WINDOWED = CORE + "?confirmationWindowSize=1048576";
    private static final String COMPRESSED = CORE + "?compressLargeMessage=true;compressionLevel=0";
    private static final String AMQP = "amqp://127.0.0.1:%d";
    private static final String PRESETTLED = AMQP + "?jms.presettlePolicy.presettleProducers=true";
    private static final String TOO_LARGE = "exceed maximum message size";
    private static final int MB = 1 << 20;
    private static final byte[] BODY = new byte[8 * MB];
    private static final String SETTINGS = """
            <address-setting match="missing"><auto-create-queues>false</auto-create-queues>
            <auto-create-addresses>false</auto-create-addresses></address-setting>
            </address-settings>""";

    private static TestEngine engine;
    private static SmallDisk disk;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        assumeTrue(TestEngine.usesLocalStorage() && !RemoteMode.isOn());
        new Random(1).nextBytes(BODY);
        engine = TestEngine.withBrokerXml(
                home, xml -> xml.replace("CORE,AMQP", "CORE,AMQP,STOMP").replace("</address-settings>", SETTINGS));
        disk = SmallDisk.of(engine);
        createLimited(engine);
        engine.server().createQueue(QueueConfiguration.of("open").setRoutingType(RoutingType.ANYCAST));
    }

    private static void createLimited(TestEngine owner) {
        owner.create(
                "limited",
                AttributeChanges.none()
                        .with(QueueAttribute.MAX_MESSAGE_BYTES, 65_536)
                        .applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT));
    }

    @BeforeEach
    void makeRoom() {
        disk.leave(1000 * MB);
    }

    @AfterEach
    void leavesNothingBehind() {
        awaitNoFile();
        await().untilAsserted(
                        () -> assertThat(Stream.of("limited", "open", "DLQ").map(engine::gate))
                                .allMatch(queue -> queue.getMessageCount() == 0));
    }

    @AfterAll
    static void stop() {
        if (engine != null) {
            engine.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {CORE, WINDOWED, COMPRESSED, AMQP})
    void limitOfTheQueueStopsAnUploadAndTheSessionGoesOn(String url) throws Exception {
        try (var connection = connect(url)) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue("limited"));

            assertThatThrownBy(() -> producer.send(message(session, BODY.length)))
                    .hasMessageContaining(TOO_LARGE)
                    .hasMessageContaining("at most 65536");

            assertThat(disk.peakBytes()).isLessThan(5 * MB);
            producer.send(session.createTextMessage("next"));
            assertThat(engine.take("limited", 1)).containsExactly("next");
            awaitNoFile();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {CORE, AMQP})
    void limitOfAQueueOnAnotherShardStopsAnUpload(String url, @TempDir Path home) throws Exception {
        try (var owner = RemoteMode.with(true, () -> TestEngine.inMemory(home));
                var connection = connect(url, owner)) {
            createLimited(owner);

            // A send passes unchecked if the first query on a new link is slow.
            await().pollInSameThread()
                    .untilAsserted(
                            () -> assertThatThrownBy(() -> send(connection.createSession(), "limited", BODY.length))
                                    .hasMessageContaining(TOO_LARGE)
                                    .hasMessageContaining("the rest of the message was not stored"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {CORE, AMQP})
    void uploadWithoutPermissionStopsAtItsFirstChunk(String url) throws Exception {
        var reader = new Credential("AKIDreader", "keyOfTheTestUser").withRoles(List.of("quorummq-consume:open"));
        engine.credentials().put(reader.secretId(), reader);
        try (var connection = connect(url, engine, reader)) {
            var session = connection.createSession();
            var anonymous = session.createProducer(null); // An AMQP link with an address is checked when it opens.

            assertThatThrownBy(() -> anonymous.send(session.createQueue("open"), message(session, 3 * MB)))
                    .hasMessageContaining("permission='SEND'");

            assertThat(disk.peakBytes()).isLessThan(MB);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {CORE, AMQP})
    void largeHalfMessageStopsWhileItArrives(String url) throws Exception {
        try (var connection = connect(url)) {
            var session = connection.createSession();
            var message = message(session, BODY.length);
            message.setStringProperty("CMQ_TRANSACTION", "prepare");

            assertThatThrownBy(() ->
                            session.createProducer(session.createQueue("open")).send(message))
                    .hasMessageContaining("not for a large (streamed) message");

            assertThat(disk.peakBytes()).isLessThan(5 * MB);
        }
    }

    @Test
    void streamingAmqpSenderIsRejectedBeforeItsLastFrame() throws Exception {
        try (var client = new AmqpClient(engine)) {
            var message = client.connection().openStreamSender("limited").beginMessage();
            var body = message.body(new OutputStreamOptions().bodyLength(2 * BODY.length));

            body.write(BODY);
            body.flush();

            // The client shows the outcome only for a complete message.
            var field = message.getClass().getDeclaredField("tracker");
            field.setAccessible(true);
            var tracker = (StreamTracker) field.get(message);
            await().until(() -> tracker.remoteState() != null);
            assertThat(tracker.remoteState().isAccepted()).isFalse();
            awaitNoFile();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {CORE, PRESETTLED})
    void producerThatAwaitsNoResponseIsDisconnected(String url) throws Exception {
        try (var connection = connect(url)) {
            var failure = new CompletableFuture<JMSException>();
            connection.setExceptionListener(failure::complete);
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue("limited"));
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);

            try {
                producer.send(message(session, BODY.length));
            } catch (JMSException closedMeanwhile) {
                failure.complete(closedMeanwhile);
            }

            assertThat(failure).succeedsWithin(30, SECONDS);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {CORE, AMQP})
    void rejectedUploadFailsItsTransaction(String url) throws Exception {
        try (var connection = connect(url)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            send(session, "open", MB);
            try {
                send(session, "limited", BODY.length);
            } catch (JMSException reportedAtOnce) {
                assertThat(reportedAtOnce).hasMessageContaining(TOO_LARGE);
            }

            assertThatThrownBy(session::commit).isInstanceOf(JMSException.class);
            awaitNoFile();
        }
    }

    @Test
    void concurrentUploadsStopTogetherAboveTheDiskLimit() throws Exception {
        disk.leave(6 * MB);

        var uploads = Stream.of(CORE, WINDOWED, AMQP, AMQP)
                .map(url -> inBackground(() -> {
                    try (var connection = connect(url)) {
                        return send(connection.createSession(), "open", BODY.length);
                    }
                }))
                .toList();

        for (var upload : uploads) {
            assertThatThrownBy(() -> upload.get(60, SECONDS))
                    .hasMessageContaining("the disk is full")
                    .hasMessageContaining("min-disk-free");
        }
        assertThat(disk.peakBytes()).isLessThan(6 * MB);
    }

    @Test
    void stompFrameThatDoesNotFitOnTheDiskGetsTheReason() throws Exception {
        disk.leave(MB);
        var frames =
                "CONNECT\naccept-version:1.2\nhost:x\nlogin:%s\npasscode:%s\n\n\0SEND\ndestination:open\nreceipt:1\n\n%s\0"
                        .formatted(CREDENTIAL.secretId(), CREDENTIAL.secretKey(), "x".repeat(2 * MB));
        try (var socket = new Socket("127.0.0.1", engine.port())) {
            socket.setSoTimeout(30_000);
            var login = frames.indexOf('\0') + 1;
            var bytes = frames.getBytes(StandardCharsets.UTF_8);
            socket.getOutputStream().write(bytes, 0, login);
            readFrame(socket);

            socket.getOutputStream().write(bytes, login, bytes.length - login);

            assertThat(readFrame(socket)).contains("ERROR", "the disk is full");
        }
    }

    private static String readFrame(Socket socket) throws IOException {
        var frame = new StringBuilder();
        for (int next; (next = socket.getInputStream().read()) > 0; ) {
            frame.append((char) next);
        }
        return frame.toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {CORE, AMQP})
    void copiesOfDivertsStopBeforeTheDiskIsFull(String url) throws Exception {
        var divert =
                new DivertConfiguration().setName("copy").setAddress("open").setForwardingAddress("DLQ");
        engine.server().deployDivert(divert.setRoutingName("copy"));
        try (var connection = connect(url)) {
            engine.server().registerBrokerPlugin(new FillDiskOnce());

            assertThatThrownBy(() -> send(connection.createSession(), "open", MB))
                    .hasMessageContaining("the copy of a message");
        } finally {
            engine.server().destroyDivert(SimpleString.of("copy"));
        }
    }

    @Test
    void smallMessageStaysInItsQueueWhileTheDiskIsTooFullForCopies() throws Exception {
        try (var connection = connect(CORE)) {
            send(connection.createSession(), "open", 100);
        }
        var queue = engine.gate("open");
        await().until(() -> queue.peekFirstMessage() != null);

        disk.leave(-65 * MB);
        var unused = catchThrowable(() -> queue.sendMessagesToDeadLetterAddress(null));
        assertThat(engine.gate("DLQ").getMessageCount()).isZero();
        disk.leave(-63 * MB);
        await().until(() -> queue.sendMessagesToDeadLetterAddress(null) == 1);

        await().until(() -> engine.gate("DLQ").deleteAllReferences() == 1);
    }

    @Test
    void diskThatFillsBetweenTheCopiesOfADeadLetterDropsNone() throws Exception {
        try (var connection = connect(CORE)) {
            send(connection.createSession(), "open", 100);
        }
        var queue = engine.gate("open");
        await().until(() -> queue.peekFirstMessage() != null);
        engine.server()
                .deployDivert(new DivertConfiguration()
                        .setName("audit")
                        .setAddress("DLQ")
                        .setForwardingAddress("limited"));
        try {
            disk.beforeNextWrite(() -> disk.beforeNextWrite(() -> disk.leave(-65 * MB)));

            assertThat(queue.sendMessagesToDeadLetterAddress(null)).isOne();

            await().until(() -> engine.gate("limited").deleteAllReferences() == 1);
            await().until(() -> engine.gate("DLQ").deleteAllReferences() == 1);
        } finally {
            disk.beforeNextWrite(() -> {});
            engine.server().destroyDivert(SimpleString.of("audit"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {CORE, AMQP})
    void deadLetterMayUseAQuarterOfTheLimitAndOtherwiseStaysInItsQueue(String url) throws Exception {
        try (var connection = connect(url)) {
            send(connection.createSession(), "open", MB);
        }
        var queue = engine.gate("open");
        await().until(() -> queue.peekFirstMessage() != null);
        var original = queue.peekFirstMessage().getMessage();
        var letters = DeadLetters.of(engine.server());

        disk.leave(-63 * MB);
        assertThatThrownBy(() -> letters.storeInstead(queue, original, "test", null))
                .hasMessageContaining("three quarters of min-disk-free");
        assertThat(engine.largeBodies()).hasSize(1);
        disk.leave(-50 * MB);
        assertThat(letters.storeInstead(queue, original, "test", null)).isTrue();

        assertThat(queue.deleteAllReferences()).isOne();
        await().until(() -> engine.gate("DLQ").deleteAllReferences() == 1);
    }

    @Test
    void amqpMessageThatNoSessionGetsLeavesNoFile() throws Exception {
        try (var client = new AmqpClient(engine)) {
            var sender = client.connection().openAnonymousSender();

            for (var message : List.of(Message.create(new byte[MB]).to("missing"), Message.create(new byte[MB]))) {
                var outcome = sender.send(message.durable(true)).awaitSettlement(30, SECONDS);

                assertThat(outcome.remoteState().isAccepted()).isFalse();
            }
            awaitNoFile();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"producer", "rollback", "session"})
    void bodyOfAFailedCoreStreamIsDeleted(String end) throws Exception {
        try (var connection = connect(CORE)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue("open"));
            var message = streamed(session, CompletableFuture.failedFuture(new IOException("the source has failed")));
            assertThatThrownBy(() -> producer.send(message)).isInstanceOf(JMSException.class);
            await().until(() -> disk.usedBytes() > 0);

            switch (end) {
                case "producer" -> producer.close();
                case "rollback" -> session.rollback();
                default -> session.close();
            }

            awaitNoFile();
        }
    }

    @Test
    void stalledUploadIsDeletedAndFailsIfItGoesOn() throws Exception {
        try (var connection = connect(CORE)) {
            var session = connection.createSession();
            var rest = new CompletableFuture<InputStream>();
            var message = streamed(session, rest);
            var sent = inBackground(() -> {
                session.createProducer(session.createQueue("open")).send(message);
                return true;
            });
            await().until(() -> disk.usedBytes() > 0);

            await().until(() -> {
                monitor().scan();
                return disk.usedBytes() == 0;
            });
            rest.complete(new ByteArrayInputStream(BODY, 0, MB));

            assertThatThrownBy(() -> sent.get(30, SECONDS)).hasMessageContaining("nothing of it has arrived for");
        }
    }

    @Test
    void uploadThatTheBrokerBlocksIsNotStalled() throws Exception {
        var pages = engine.gate("open").getPagingStore();
        try (var connection = connect(CORE)) {
            var session = connection.createSession();
            var rest = new CompletableFuture<InputStream>();
            var message = streamed(session, rest);
            var sent = inBackground(() -> {
                session.createProducer(session.createQueue("open")).send(message);
                return true;
            });
            // The client would fail if it still had to ask for credit for the first part.
            await().until(() -> disk.usedBytes() >= MB - MB % ActiveMQClient.DEFAULT_MIN_LARGE_MESSAGE_SIZE);
            pages.block();

            for (var scans = 0; scans < 100 * UploadMonitor.IDLE_SCANS_MAX; scans++) {
                monitor().scan();
            }
            pages.unblock();
            rest.complete(new ByteArrayInputStream(BODY, 0, MB));

            assertThat(sent).succeedsWithin(30, SECONDS);
            await().until(() -> engine.gate("open").deleteAllReferences() == 1);
        }
    }

    @Test
    void coreFederationKeepsNoSecondFile(@TempDir Path home) throws Exception {
        var link = """
                <connectors><connector name="far">tcp://127.0.0.1:%d</connector></connectors>
                <federations><federation name="all" user="%s" password="%s">
                  <upstream name="far"><static-connectors><connector-ref>far</connector-ref></static-connectors>
                    <policy ref="open"/></upstream>
                  <queue-policy name="open"><include queue-match="open" address-match="#"/></queue-policy>
                </federation></federations>
                <addresses>
                  <address name="open"><anycast><queue name="open"/></anycast></address>
                """.formatted(engine.port(), CREDENTIAL.secretId(), CREDENTIAL.secretKey());
        try (var near = TestEngine.withBrokerXml(home, xml -> xml.replace("<addresses>", link));
                var there = connect(CORE);
                var here = near.core()) {
            var session = here.createSession();
            var consumer = session.createConsumer(session.createQueue("open"));

            send(there.createSession(), "open", MB);

            assertThat(consumer.receive(30_000).getBody(byte[].class)).hasSize(MB);
            await().untilAsserted(() -> assertThat(near.largeBodies()).isEmpty());
        } finally {
            // Federation acknowledges in batches.
            await().until(() -> engine.gate("open").getConsumerCount() == 0);
            await().until(() -> engine.gate("open").deleteAllReferences() >= 0 && disk.usedBytes() == 0);
        }
    }

    private static UploadMonitor monitor() {
        return engine.server().getServiceRegistry().getIncomingInterceptors(List.of()).stream()
                .filter(UploadMonitor.class::isInstance)
                .map(UploadMonitor.class::cast)
                .findAny()
                .orElseThrow();
    }

    private static void awaitNoFile() {
        await().untilAsserted(() -> assertThat(disk.list()).isEmpty());
    }

    private static Connection connect(String url) throws JMSException {
        return connect(url, engine);
    }

    private static Connection connect(String url, TestEngine to) throws JMSException {
        return connect(url, to, CREDENTIAL);
    }

    private static Connection connect(String url, TestEngine to, Credential user) throws JMSException {
        var full = url.formatted(to.port());
        var factory = url.startsWith("amqp") ? new JmsConnectionFactory(full) : new ActiveMQConnectionFactory(full);
        return factory.createConnection(user.secretId(), user.secretKey());
    }

    private static BytesMessage message(Session session, int bytes) throws JMSException {
        var message = session.createBytesMessage();
        message.writeBytes(BODY, 0, bytes);
        return message;
    }

    private static boolean send(Session session, String queue, int bytes) throws JMSException {
        session.createProducer(session.createQueue(queue)).send(message(session, bytes));
        return true;
    }

    /** Returns a core message whose stream has one megabyte, and then waits for the rest. */
    private static BytesMessage streamed(Session session, CompletableFuture<InputStream> rest) throws JMSException {
        var message = session.createBytesMessage();
        message.setObjectProperty(
                "JMS_AMQ_InputStream",
                new SequenceInputStream(new ByteArrayInputStream(BODY, 0, MB), new InputStream() {
                    @Override
                    public int read() throws IOException {
                        return await().read();
                    }

                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        return await().read(bytes, offset, length);
                    }

                    private InputStream await() throws IOException {
                        try {
                            return rest.get();
                        } catch (Exception e) {
                            throw new IOException(e);
                        }
                    }
                }));
        return message;
    }

    private static <T> Future<T> inBackground(Callable<T> call) {
        var task = new FutureTask<>(call);
        new Thread(task).start();
        return task;
    }

    /** Takes the space between the arrival of a message and its routing. */
    private static final class FillDiskOnce implements ActiveMQServerMessagePlugin {
        @Override
        public void beforeSend(
                ServerSession session,
                Transaction tx,
                org.apache.activemq.artemis.api.core.Message message,
                boolean direct,
                boolean noAutoCreate) {
            disk.leave(-63 * MB);
            engine.server().unRegisterBrokerPlugin(this);
        }
    }
}
