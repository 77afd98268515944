/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.cmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.management.QueueStatistics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.qpid.protonj2.client.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the age of a message without a timestamp is measured from its arrival. Metrics, alerts and the console all
 * use {@link QueueStatistics}.
 */
class MessageAgeTest {
    private static final List<String> QUEUES = List.of("amqp", "large", "core");

    private final SettableClock clock = SettableClock.stopped();

    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messageWithoutTimestampAgesAcrossRestart(boolean isPaged) throws Exception {
        try (var engine = TestEngine.with(home, isPaged ? TestEngine.PAGING : "", EngineSettings.DEFAULT, clock)) {
            if (isPaged) {
                for (var name : QUEUES) {
                    var queue = QueueConfiguration.of(name).setRoutingType(RoutingType.ANYCAST);
                    engine.server().createQueue(queue).getPagingStore().startPaging();
                }
            }
            try (var amqp = new AmqpClient(engine);
                    var clients = new ProtocolTestClients(engine)) {
                amqp.send("amqp", Message.create("undated"));
                amqp.send("large", Message.create("x".repeat(200_000)));
                clients.send(
                        Protocol.CORE,
                        "core",
                        session -> session.createTextMessage("undated"),
                        producer -> producer.setDisableMessageTimestamp(true));
            }

            clock.advance(Duration.ofMinutes(10));
            assertAges(engine, Duration.ofMinutes(10), isPaged);

            engine.restart(() -> clock.advance(Duration.ofMinutes(5)));
            assertAges(engine, Duration.ofMinutes(15), isPaged);
        }
    }

    @Test
    void consumersDoNotSeeTheArrivalTime() throws Exception {
        try (var engine = TestEngine.withBrokerXml(home, RawProducer::withProtocols);
                var amqp = new AmqpClient(engine);
                var stomp = RawProducer.stomp(engine)) {
            amqp.send("undated", Message.create("text"));

            stomp.write("SUBSCRIBE\nid:1\ndestination:undated\n\n\0");

            assertThat(stomp.readStompFrame())
                    .startsWith("MESSAGE")
                    .contains("timestamp:0")
                    .doesNotContain("ENQUEUED");
        }
    }

    private void assertAges(TestEngine engine, Duration age, boolean isPaged) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(engine.broker().inventory("").queues())
                        .filteredOn(queue -> QUEUES.contains(queue.name()))
                        .hasSameSizeAs(QUEUES)
                        .allSatisfy(queue -> {
                            assertThat(queue.counts().paged()).isEqualTo(isPaged ? 1 : 0);
                            assertThat(queue.counts().age(clock.millis())).isEqualTo(age.toMillis());
                        }));
    }
}
