/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import static io.quorummq.core.artemis.engine.ForwardingShards.numbered;
import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.ForwardingShards.Network;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Session;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.transformer.Transformer;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.qpid.protonj2.client.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that forwarding neither loses nor duplicates a message when requests, responses and engines fail. */
final class ForwardingFailureTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @Test
    void batchInDoubtIsStoredOnceEvenIfTheOutboxIsReorderedByARestart() throws Exception {
        try (var shards = new ForwardingShards(directory, TestEngine::paging)) {
            shards.network = Network.LOSING_REQUESTS;
            shards.send("far", List.of("first"));
            try (var connection = shards.source.core()) {
                // These are paged before the next message, but committed after it has been forwarded.
                var slow = connection.createSession(true, Session.SESSION_TRANSACTED);
                ForwardingShards.send(slow, "far", numbered("slow", 300));
                slow.createProducer(slow.createQueue("far-unused")); // Returns after the broker has handled the sends.
                shards.network = Network.WORKING;
                shards.awaitForwarded();
                shards.network = Network.LOSING_RESPONSES;
                shards.send("far", List.of("in doubt"));
                shards.awaitError("response was lost");
                slow.commit();
            }

            shards.restart(shards.owner);
            shards.restart(shards.source);
            shards.network = Network.WORKING;

            var bodies = shards.drain("far", 302);
            assertThat(bodies.subList(0, 2)).containsExactly("first", "in doubt");
            assertThat(bodies.subList(2, bodies.size())).isEqualTo(numbered("slow", 300));
        }
    }

    @Test
    void delayDoesNotEndEarlyIfTheClockOfTheSourceIsBehind() throws Exception {
        var clocks = Map.of("source", SettableClock.stopped(), "owner", SettableClock.stopped());
        var ownerClock = clocks.get("owner");
        ownerClock.advance(Duration.ofSeconds(40));
        try (var shards = new ForwardingShards(
                directory,
                home -> TestEngine.withClock(clocks.get(home.getFileName().toString()), home))) {
            shards.owner.create("far", QueueAttributes.DEFAULT);
            var stated = ownerClock.millis() + 10_000;
            try (var client = new AmqpClient(shards.source)) {
                var relative = Message.create("relative").annotation("x-opt-delivery-delay", 30_000L);
                var absolute = Message.create("absolute").annotation("x-opt-delivery-time", stated);
                assertThat(client.send("far", relative).isAccepted()).isTrue();
                assertThat(client.send("far", absolute).isAccepted()).isTrue();
            }
            shards.awaitForwarded();
            assertThat(shards.owner.counts("far").delayed()).isEqualTo(2);

            ownerClock.advance(Duration.ofSeconds(29));
            assertThat(shards.owner.take("far", 1)).containsExactly("absolute");
            assertThat(shards.owner.counts("far").delayed()).isEqualTo(1);

            ownerClock.advance(Duration.ofSeconds(1));
            assertThat(shards.owner.take("far", 1)).containsExactly("relative");
        }
    }

    /** A transformer that fails for one body. */
    public static final class FailingTransformer implements Transformer {
        @Override
        public org.apache.activemq.artemis.api.core.Message transform(
                org.apache.activemq.artemis.api.core.Message message) {
            if ("poison".equals(message.getStringBody())) {
                throw new IllegalArgumentException("the transformer has failed");
            }
            return message;
        }
    }

    @Test
    void messageThatTheOwnerCanNeverRouteBecomesADeadLetter() throws Exception {
        var divert = """
                <diverts><divert name="failing"><address>far</address><forwarding-address>far-copies</forwarding-address>
                  <transformer-class-name>%s</transformer-class-name></divert></diverts>
                <addresses>""".formatted(FailingTransformer.class.getName());
        try (var shards = new ForwardingShards(directory, TestEngine::inMemory)) {
            shards.owner.restart(xml -> xml.replace("<addresses>", divert));
            shards.owner.create("far-copies", QueueAttributes.DEFAULT);
            shards.restart(shards.source);

            shards.send("far", List.of("before", "poison", "after"));

            assertThat(shards.drain("far", 2)).containsExactly("before", "after");
            assertThat(shards.source.take("DLQ", 1)).containsExactly("poison");
        }
    }

    @ParameterizedTest
    @CsvSource({"1200000, DLQ", "2000000, far.DLQ"})
    void deadLetterIsForwardedBeyondTheLimitForProducersOrStaysOnItsShard(int bytes, String name) throws Exception {
        // This heap allows 1 MB for each forwarded message.
        var settings = EngineSettings.of(Map.of(), new MemoryBudget(256 << 20, 32 << 20));
        var once = "<max-delivery-attempts>1</max-delivery-attempts>";
        try (var shards = new ForwardingShards(directory, home -> TestEngine.with(home, once, settings));
                var connection = shards.owner.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var queue = session.createQueue("far");
            var producer = session.createProducer(queue);
            var large = session.createBytesMessage();
            large.writeBytes(new byte[bytes]);
            producer.send(large, DeliveryMode.PERSISTENT, 4, 1);
            producer.send(large, DeliveryMode.PERSISTENT, 4, 0);
            session.commit();

            try (var consumer = session.createConsumer(queue)) {
                assertThat(consumer.receive(PATIENCE.toMillis()).getJMSExpiration())
                        .isZero();
                session.rollback();
            }

            await().atMost(PATIENCE).until(() -> shards.owner.gate("far").getMessageCount() == 0);
            for (var n = 0; n < 2; n++) {
                try (var reader = (name.startsWith("far") ? shards.owner : shards.source).core()) {
                    var reading = reader.createSession();
                    var message =
                            reading.createConsumer(reading.createQueue(name)).receive(PATIENCE.toMillis());
                    assertThat(message.getBody(byte[].class)).hasSize(bytes);
                }
            }
        }
    }

    @Test
    void sendWithAnEmptyQueueNameIsRejected() throws Exception {
        try (var shards = new ForwardingShards(directory, TestEngine::inMemory);
                var client = new AmqpClient(shards.source)) {
            shards.owner.create("far", QueueAttributes.DEFAULT);

            var outcome = client.connection()
                    .openAnonymousSender()
                    .send(Message.create("body").to("far::"))
                    .awaitSettlement();

            assertThat(outcome.remoteState().isAccepted()).isFalse();
        }
    }

    private static List<Queue> outboxes(TestEngine engine) {
        return engine.server()
                .getPostOffice()
                .getAllBindings()
                .filter(binding -> InternalQueues.OUTBOX.include(binding.getUniqueName()))
                .map(binding -> (Queue) binding.getBindable())
                .toList();
    }

    @Test
    void outboxesAreLimitedAndRemovedAndTheirLateRequestsAreIgnored() throws Exception {
        try (var shards = new ForwardingShards(directory, home -> TestEngine.withLimits(home, "queues-max=32"))) {
            var xid = new XidImpl(new byte[] {1}, 1, new byte[] {2});
            var queues = numbered("far", 15);
            shards.network = Network.LOSING_REQUESTS;
            prepare(shards, xid);
            try (var connection = shards.source.core()) {
                var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                for (var queue : queues) {
                    ForwardingShards.send(session, queue, List.of("once"));
                }
            }
            assertThatThrownBy(() -> shards.send("far-more", List.of("rejected")))
                    .hasMessageContaining("already has outboxes for 16 addresses");

            shards.restart(shards.source);
            shards.network = Network.WORKING;
            shards.awaitForwarded();
            try (var connection = shards.source.xa()) {
                connection.createXASession().getXAResource().commit(xid, false);
            }
            assertThat(shards.drain("far-xa", 1)).containsExactly("prepared");
            await().atMost(PATIENCE).until(() -> outboxes(shards.source).size() == 8);

            // Once the floor has risen, the owner forgets the positions of the removed outboxes.
            var late = List.copyOf(shards.batches);
            await().atMost(PATIENCE).until(() -> {
                shards.send("far-xa", List.of("next"));
                shards.awaitForwarded();
                return receipts(shards, late).distinct().count() < queues.size();
            });
            shards.restart(shards.owner);
            assertThat(receipts(shards, late)).hasSameSizeAs(late);
            assertThat(queues).allMatch(queue -> shards.owner.counts(queue).active() == 1);
        }
    }

    private static void prepare(ForwardingShards shards, Xid xid) throws Exception {
        try (var connection = shards.source.xa()) {
            var session = connection.createXASession();
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            ForwardingShards.send(session, "far-xa", List.of("prepared"));
            session.getXAResource().end(xid, XAResource.TMSUCCESS);
            session.getXAResource().prepare(xid);
        }
    }

    /** Sends batches again, as a former leader may. */
    private static Stream<ByteBuffer> receipts(ForwardingShards shards, List<byte[]> batches) {
        return batches.stream()
                .map(batch ->
                        ByteBuffer.wrap(now(shards.owner.engine().outboxes().receive(batch))));
    }

    @Test
    void pauseHoldsMessagesAndAnOwnerThatIsAheadDropsNone() throws Exception {
        try (var shards = new ForwardingShards(directory, TestEngine::inMemory)) {
            var pause = shards.source.engine().outboxes().pause();
            var token = pause.begin();
            shards.send("far", numbered("m", 600));
            await().atMost(PATIENCE)
                    .until(() -> shards.source.broker().outboxes().stream()
                            .anyMatch(outbox -> outbox.oldestAge().toMillis() > 200));
            assertThat(shards.batches).isEmpty();
            assertThat(pause.end(token)).isTrue();
            assertThat(shards.drain("far", 600)).isEqualTo(numbered("m", 600));

            shards.replaceSource(TestEngine.inMemory(Files.createDirectory(directory.resolve("restored"))));
            shards.send("far", List.of("after the restore"));

            assertThat(shards.source.engine().outboxes().pause().end(token)).isFalse();
            assertThat(shards.drain("far", 1)).containsExactly("after the restore");
        }
    }
}
