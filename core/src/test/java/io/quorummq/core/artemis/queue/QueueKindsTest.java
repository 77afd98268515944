/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the special queue types that {@code broker.xml} can declare behave correctly for clients of every
 * protocol.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public class QueueKindsTest {
    private static final String QUEUES = """
            <addresses>
              <address name="ring"><anycast><queue name="ring" ring-size="2"/></anycast></address>
              <address name="late"><anycast><queue name="late" ring-size="2"/></anycast></address>
              <address name="prices"><anycast><queue name="prices" last-value-key="symbol"/></anycast></address>
              <address name="kept"><anycast><queue name="kept" non-destructive="true"/></anycast></address>
              <address name="live"><anycast><queue name="live" purge-on-no-consumers="true"/></anycast></address>
              <address name="paged"><anycast><queue name="paged"/></anycast></address>
              <address name="alone"><anycast><queue name="alone" exclusive="true"/></anycast></address>
              <address name="red"><anycast><queue name="red"><filter string="colour='red'"/></queue></anycast></address>
            """;

    /** Reading one message at a time keeps the next one on its page when a receive arrives. */
    private static final String PAGING = "<address-setting match=\"paged\"><max-size-bytes>0</max-size-bytes>"
            + "<page-size-bytes>10K</page-size-bytes><prefetch-page-messages>1</prefetch-page-messages>"
            + "</address-setting></address-settings>";

    private TestEngine engine;
    private ProtocolTestClients clients;

    @BeforeAll
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.withBrokerXml(
                home, file -> file.replace("<addresses>", QUEUES).replace("</address-settings>", PAGING));
        clients = new ProtocolTestClients(engine);
    }

    @AfterAll
    void close() throws Exception {
        clients.close();
        engine.close();
    }

    private void send(Protocol protocol, String queue, String text, String key, String value) throws JMSException {
        clients.send(protocol, queue, session -> {
            var message = session.createTextMessage(text);
            message.setStringProperty(key, value);
            return message;
        });
    }

    @Test
    void ringQueueKeepsNewestMessagesWhenLeaseExpires() throws Exception {
        TestEngine.now(
                engine.broker().update(engine.find("ring"), TestQueueAttributes.visibility(Duration.ofSeconds(1))));
        clients.send(Protocol.CMQ, "ring", "a");
        clients.send(Protocol.CORE, "ring", "b");
        assertThat(engine.receiveFrom("ring", 1, Duration.ofSeconds(10)))
                .singleElement()
                .extracting(delivery -> delivery.body())
                .isEqualTo("a");

        clients.send(Protocol.AMQP, "ring", "c");
        clients.send(Protocol.CMQ, "ring", "d");
        await().until(() -> engine.counts("ring").leased() == 0);

        assertThat(engine.counts("ring").active()).isEqualTo(2);
        assertThat(engine.take("ring", 2)).containsExactly("c", "d");
        assertThat(engine.gate("ring").getMessageCount()).isZero();
    }

    @Test
    void dueDelayedMessageIsNewestInRingQueue() throws Exception {
        clients.send(Protocol.CORE, "late", "a");
        clients.send(Protocol.CMQ, "late", "b");
        engine.sendTo("late", "delayed", Duration.ofMillis(300));
        await().until(() -> engine.counts("late").delayed() == 0);

        assertThat(engine.take("late", 2)).containsExactly("b", "delayed");
        assertThat(engine.gate("late").getMessageCount()).isZero();
    }

    @Test
    void receivesWithoutAWaitGetAWholePagedBacklog() {
        var batch = Collections.nCopies(16, new NewMessage("x".repeat(500), Duration.ZERO));
        for (var i = 0; i < 3; i++) {
            TestEngine.now(engine.broker().send(engine.find("paged"), batch));
        }
        assertThat(engine.gate("paged").getPagingStore().isPaging()).isTrue();

        for (var i = 0; i < 3 * batch.size(); i++) {
            assertThat(engine.receiveFrom("paged", 1, Duration.ZERO))
                    .as("receive %d", i)
                    .hasSize(1);
        }
    }

    @Test
    void purgingQueueKeepsAMessageOnlyWhileItIsLeased() throws Exception {
        var live = engine.gate("live");
        var wait = Duration.ofSeconds(30);
        var receive = live.receiver().receive(2, wait, Duration.ofHours(1), ReceivedMessageReader.OF_CMQ);
        var batch = Stream.of("first", "second", "third")
                .map(body -> new NewMessage(body, Duration.ZERO))
                .toList();
        TestEngine.now(engine.broker().send(engine.find("live"), batch));
        var received = receive.get();
        await().atMost(wait).until(() -> live.getConsumerCount() == 0 && live.activeCount() == 0);

        assertThatThrownBy(() -> engine.sendTo("live", "late", Duration.ZERO))
                .hasMessageContaining("purge-on-no-consumers");
        received.forEach(delivery -> engine.delete("live", delivery));

        var brief = live.receiver().receive(1, wait, Duration.ofMillis(100), ReceivedMessageReader.OF_CMQ);
        engine.sendTo("live", "abandoned", Duration.ZERO);
        assertThat(brief.get()).hasSize(1);
        await().atMost(wait).until(() -> live.getMessageCount() == 0);
    }

    @Test
    void lastValueQueueKeepsOneMessagePerKeyAndIsHiddenFromCmq() throws Exception {
        for (var price : List.of("1", "2", "3")) {
            send(Protocol.CORE, "prices", "gold " + price, "symbol", "gold");
            send(Protocol.AMQP, "prices", "tin " + price, "symbol", "tin");
        }

        assertThat(engine.broker().nameConflict(new QueueName("prices")))
                .hasValueSatisfying(kind -> assertThat(kind).contains("last-value"));
        assertThat(List.of(clients.receive(Protocol.AMQP, "prices"), clients.receive(Protocol.CORE, "prices")))
                .containsExactlyInAnyOrder("gold 3", "tin 3");
        assertThat(clients.isEmpty(Protocol.CORE, "prices")).isTrue();
    }

    @Test
    void nonDestructiveQueueServesEveryConsumerAndIsHiddenFromCmq() throws Exception {
        clients.send(Protocol.CORE, "kept", "stays");

        assertThat(engine.broker().find(new QueueName("kept"))).isEmpty();
        assertThat(engine.broker().nameConflict(new QueueName("kept")))
                .hasValueSatisfying(kind -> assertThat(kind).contains("non-destructive"));
        assertThat(clients.receive(Protocol.AMQP, "kept")).isEqualTo("stays");
        assertThat(clients.receive(Protocol.CORE, "kept")).isEqualTo("stays");
    }

    @Test
    void exclusiveQueueServesOneConsumerAtATime() throws Exception {
        try (var session = clients.session(Protocol.CORE);
                var first = session.createConsumer(session.createQueue("alone"))) {
            clients.send(Protocol.AMQP, "alone", "of the first");

            assertThat(engine.receiveFrom("alone", 1, Duration.ZERO)).isEmpty();
            assertThat(first.receive(10_000)).isNotNull();
        }
        clients.send(Protocol.AMQP, "alone", "of the next");

        assertThat(clients.receive(Protocol.CMQ, "alone")).isEqualTo("of the next");
    }

    @Test
    void filteredQueueRejectsCmqMessagesThatItWouldDrop() throws Exception {
        send(Protocol.AMQP, "red", "red", "colour", "red");
        send(Protocol.CORE, "red", "green", "colour", "green");

        assertThatThrownBy(() -> engine.sendTo("red", "without a colour", Duration.ZERO))
                .hasMessageContaining("queueName=red")
                .hasMessageContaining("colour='red'");
        assertThat(clients.receive(Protocol.CMQ, "red")).isEqualTo("red");
        assertThat(engine.gate("red").getMessageCount()).isZero();
    }
}
