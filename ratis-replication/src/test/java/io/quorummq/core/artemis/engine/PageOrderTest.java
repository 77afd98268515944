/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.replication.artemis.EngineFixture;
import io.quorummq.replication.artemis.EngineWithHeldLog;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that paged messages are delivered in page order, regardless of which of them were committed while the page was
 * being read.
 */
final class PageOrderTest {
    @TempDir
    Path directory;

    @Test
    void messageHeldUntilCommitDoesNotOvertakeEarlierMessages() throws Exception {
        try (var held = EngineWithHeldLog.start(directory)) {
            var log = held.log();
            var fixture = held.fixture();
            var engine = held.engine();
            try (var connection = fixture.core();
                    var session = connection.createSession();
                    var producer = session.createProducer(session.createQueue(EngineFixture.PAGED))) {
                producer.send(session.createTextMessage("in memory"));
                var queue = (GateQueue) engine.server().locateQueue(SimpleString.of(EngineFixture.PAGED));
                var pages = queue.getPageSubscription().getPagingStore();
                queue.pause();
                producer.send(session.createTextMessage("committed"));
                log.hold();
                var last = session.createTextMessage("held");
                var sent = CompletableFuture.runAsync(() -> send(producer, last));
                log.awaitHolding();

                queue.resume(); // This reads both messages from their page.
                queue.forceDelivery();
                awaitPendingTasks(pages::execute);
                log.release();
                sent.get(10, TimeUnit.SECONDS);

                assertThat(receive(fixture, 3)).containsExactly("in memory", "committed", "held");
            }
        }
    }

    private static void awaitPendingTasks(Executor executor) throws Exception {
        CompletableFuture.runAsync(() -> {}, executor).get(10, TimeUnit.SECONDS);
    }

    private static void send(MessageProducer producer, Message message) {
        try {
            producer.send(message);
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<String> receive(EngineFixture fixture, int messages) throws JMSException {
        var texts = new ArrayList<String>();
        try (var connection = fixture.core();
                var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue(EngineFixture.PAGED))) {
            while (texts.size() < messages) {
                texts.add(((TextMessage) consumer.receive(10_000)).getText());
            }
        }
        return texts;
    }
}
