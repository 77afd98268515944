/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.qpid.protonj2.client.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the guarantees for JMS and AMQP clients hold across a restart, for both unpaged and paged messages. */
@Tag("slow")
@ParameterizedClass(name = "paging = {0}")
@ValueSource(booleans = {false, true})
@SuppressWarnings("NullAway.Init") // The fields are set before each invocation of the class.
class RestartTest {
    private static final Duration REDELIVERY_DELAY = Duration.ofMillis(1500);

    private static TestEngine engine;
    private static ProtocolTestClients clients;
    private static int queues;

    private final boolean paging;

    RestartTest(boolean paging) {
        this.paging = paging;
    }

    @BeforeParameterizedClassInvocation
    static void open(boolean paging, @TempDir Path home) throws Exception {
        engine = TestEngine.with(home, """
                %s
                <max-delivery-attempts>3</max-delivery-attempts>
                </address-setting>
                <address-setting match="patient.#">
                  <redelivery-delay>%d</redelivery-delay>
                </address-setting>
                <address-setting match="lossless.#">
                  <dead-letter-address>not-there</dead-letter-address>
                  <auto-create-dead-letter-resources>false</auto-create-dead-letter-resources>
                """.formatted(paging ? TestEngine.PAGING : "", REDELIVERY_DELAY.toMillis()));
        clients = new ProtocolTestClients(engine);
    }

    @AfterParameterizedClassInvocation
    static void close() throws Exception {
        clients.close();
        engine.close();
    }

    private static void restart() throws Exception {
        clients.close();
        engine.restart();
        clients = new ProtocolTestClients(engine);
    }

    private String queue() throws Exception {
        var name = "restarted-" + ++queues;
        engine.create(name, QueueAttributes.DEFAULT);
        fill(name);
        return name;
    }

    private String queue(String prefix) throws Exception {
        var name = prefix + ++queues;
        fill(name);
        return name;
    }

    /**
     * Forces paging if enabled. A paging address keeps its first message in memory, and pages all later ones while that
     * message remains.
     */
    private void fill(String queue) throws Exception {
        if (paging) {
            clients.send(
                    Protocol.CORE,
                    queue,
                    session -> session.createTextMessage("filler"),
                    producer -> producer.setDeliveryDelay(Duration.ofHours(1).toMillis()));
        }
    }

    private static Duration since(long nanoTime) {
        return Duration.ofNanos(System.nanoTime() - nanoTime);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void deliveryDelayContinuesAfterRestart(Protocol protocol) throws Exception {
        var queue = queue();
        var delay = Duration.ofMillis(1500);
        var sent = System.nanoTime();
        clients.send(
                protocol,
                queue,
                session -> session.createTextMessage("later"),
                producer -> producer.setDeliveryDelay(delay.toMillis()));

        restart();

        assertThat(clients.receive(protocol, queue)).isEqualTo("later");
        assertThat(since(sent)).isGreaterThanOrEqualTo(delay.minusMillis(50));
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void nonPersistentMessageOfAnySizeSurvivesRestart(Protocol protocol) throws Exception {
        var queue = queue("kept-");
        for (var body : List.of("small", "large ".repeat(50_000))) {
            clients.send(
                    protocol,
                    queue,
                    session -> session.createTextMessage(body),
                    producer -> producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT));
        }
        // Core clients do not wait for a response to a non-persistent send.
        await().until(() -> engine.counts(queue).active() == 2);

        restart();

        assertThat(clients.receive(Protocol.CMQ, queue)).isEqualTo("small");
        assertThat(clients.receive(protocol, queue)).isEqualTo("large ".repeat(50_000));
    }

    @Test
    void enqueueTimeIsKeptForAnyMessageSize() throws Exception {
        var queue = "timed-" + ++queues;
        engine.create(queue, TestQueueAttributes.maxMessageBytes(1 << 20));
        fill(queue);
        try (var client = new AmqpClient(engine)) {
            for (var size : List.of(10, 300_000)) {
                assertThat(client.send(queue, Message.create("x".repeat(size))).isAccepted())
                        .isTrue();
            }
        }
        var sent = Instant.now();

        restart();

        for (var size : List.of(10, 300_000)) {
            var received = clients.receiveCmq(queue);
            assertThat(received.body()).hasSize(size);
            assertThat(received.enqueued()).isBetween(sent.minusSeconds(60), sent);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void redeliveryDelayAndDeliveryCountAreKept(Protocol protocol) throws Exception {
        var queue = queue("patient.");
        clients.send(protocol, queue, "once more");
        var rolledBack = rollback(protocol, queue);

        restart();

        var again = clients.receiveJms(protocol, queue, TextMessage.class);
        assertThat(again.getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
        assertThat(since(rolledBack)).isGreaterThanOrEqualTo(REDELIVERY_DELAY);
    }

    /** Receives a message, rolls back, and returns the nano time just before the rollback. */
    private long rollback(Protocol protocol, String queue) throws Exception {
        try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            assertThat(consumer.receive(5000)).isNotNull();
            var before = System.nanoTime();
            session.rollback();
            return before;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void attemptsAreCountedAcrossRestartUntilDeadLettering(Protocol protocol) throws Exception {
        var queue = queue("attempts.");
        clients.send(protocol, queue, "poison");
        rollback(protocol, queue);
        rollback(protocol, queue);
        restart();
        rollback(protocol, queue);

        assertThat(clients.isEmpty(protocol, queue)).isTrue();
        assertThat(clients.receive(protocol, "DLQ")).isEqualTo("poison");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void messageStaysWhenDeadLetterAddressDoesNotExist(Protocol protocol) throws Exception {
        var queue = queue("lossless.");
        clients.send(protocol, queue, "stubborn");
        for (int i = 0; i < 5; i++) {
            rollback(protocol, queue);
        }
        restart();

        var still = clients.receiveJms(protocol, queue, TextMessage.class);
        assertThat(still.getText()).isEqualTo("stubborn");
        assertThat(still.getIntProperty("JMSXDeliveryCount")).isEqualTo(6);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void browserShowsNoHiddenMessage(Protocol protocol) throws Exception {
        var queue = queue();
        for (var body : List.of("leased", "one", "two")) {
            clients.send(Protocol.CMQ, queue, body);
        }
        assertThat(engine.receiveFrom(queue, 1, Duration.ZERO))
                .extracting(Delivery::body)
                .containsExactly("leased");
        engine.sendTo(queue, "delayed", Duration.ofSeconds(60));
        assertThat(engine.hasPages()).isEqualTo(paging);
        assertThat(browse(protocol, queue)).containsExactly("one", "two");

        restart();

        assertThat(browse(protocol, queue)).containsExactly("one", "two");
        assertThat(clients.receive(protocol, queue)).isEqualTo("one");
    }

    private List<String> browse(Protocol protocol, String queue) throws Exception {
        var seen = new ArrayList<String>();
        try (var session = clients.session(protocol);
                var browser = session.createBrowser(session.createQueue(queue))) {
            for (Object message : Collections.list((Enumeration<?>) browser.getEnumeration())) {
                seen.add(((TextMessage) message).getText());
            }
        }
        return seen;
    }

    // Prepared XA transactions. Qpid JMS does not support XA.

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void preparedReceiveCanBeCompletedAfterRestart(boolean commit) throws Exception {
        var queue = queue("xa.");
        engine.create("xa-leased-" + queues, TestQueueAttributes.visibility(Duration.ofSeconds(1)));
        var leasedBefore = "xa-leased-" + queues;
        fill(leasedBefore);
        clients.send(Protocol.CORE, queue, "taken");
        clients.send(Protocol.CMQ, leasedBefore, "taken");
        assertThat(engine.receiveFrom(leasedBefore, 1, Duration.ZERO)).hasSize(1);
        var xid = prepare("receive " + queues, session -> {
            for (var name : List.of(queue, leasedBefore)) {
                try (var consumer = session.createConsumer(session.createQueue(name))) {
                    assertThat(consumer.receive(5000)).as(name).isNotNull();
                }
            }
        });

        restart();
        assertThat(clients.isEmpty(Protocol.AMQP, queue)).isTrue();
        assertThat(engine.receiveFrom(leasedBefore, 1, Duration.ofMillis(1500))).isEmpty();
        finish(xid, commit);

        if (commit) {
            assertThat(clients.isEmpty(Protocol.AMQP, queue)).isTrue();
            assertThat(engine.receiveFrom(leasedBefore, 1, Duration.ofMillis(300)))
                    .isEmpty();
            restart();
            assertThat(clients.isEmpty(Protocol.AMQP, queue)).isTrue();
            assertThat(engine.receiveFrom(leasedBefore, 1, Duration.ofMillis(300)))
                    .isEmpty();
        } else {
            assertThat(clients.receive(Protocol.AMQP, queue)).isEqualTo("taken");
            assertThat(clients.receiveCmq(leasedBefore).body()).isEqualTo("taken");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void preparedSendCanBeCompletedAfterRestart(boolean commit) throws Exception {
        var queue = queue();
        var xid = prepare("send " + queues, session -> {
            try (var producer = session.createProducer(session.createQueue(queue))) {
                producer.send(session.createTextMessage("promised"));
            }
        });

        restart();
        assertThat(engine.receiveFrom(queue, 1, Duration.ZERO)).isEmpty();
        finish(xid, commit);

        if (commit) {
            assertThat(clients.receive(Protocol.CMQ, queue)).isEqualTo("promised");
        } else {
            assertThat(engine.receiveFrom(queue, 1, Duration.ofMillis(300))).isEmpty();
        }
    }

    @Test
    void preparedSendSurvivesRestartOnOtherwiseEmptyPage() throws Exception {
        engine.create();
        if (paging) {
            engine.gate().getPagingStore().startPaging();
        }
        var xid = prepare("alone " + paging, session -> {
            try (var producer = session.createProducer(session.createQueue("orders"))) {
                producer.send(session.createTextMessage("promised"));
            }
        });

        restart();
        await().pollDelay(Duration.ofMillis(500)).until(() -> true); // Give Artemis time to delete the page.
        finish(xid, true);

        assertThat(clients.receive(Protocol.CMQ, "orders")).isEqualTo("promised");
    }

    private Xid prepare(String name, XaWork work) throws Exception {
        var xid =
                new XidImpl(name.getBytes(StandardCharsets.UTF_8), 1, (name + paging).getBytes(StandardCharsets.UTF_8));
        try (var connection = engine.xa();
                var session = connection.createXASession()) {
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            work.in(session);
            session.getXAResource().end(xid, XAResource.TMSUCCESS);
            assertThat(session.getXAResource().prepare(xid)).isEqualTo(XAResource.XA_OK);
        }
        return xid;
    }

    private void finish(Xid xid, boolean commit) throws Exception {
        try (var connection = engine.xa();
                var session = connection.createXASession()) {
            var resource = session.getXAResource();
            assertThat(resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN))
                    .contains(xid);
            if (commit) {
                resource.commit(xid, false);
            } else {
                resource.rollback(xid);
            }
        }
    }

    /** The work to perform within a transaction. */
    private interface XaWork {
        void in(XASession session) throws Exception;
    }
}
