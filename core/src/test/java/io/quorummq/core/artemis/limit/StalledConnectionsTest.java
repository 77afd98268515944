/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.memory.ConversionMemory;
import java.nio.file.Path;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that a subscriber is closed only for a backlog that it has caused. */
@Isolated("takes the memory for conversions, which all engines of a process share")
final class StalledConnectionsTest {
    private static TestEngine engine;
    private static StalledConnections stalled;

    @BeforeAll
    static void start(@TempDir Path home) {
        engine = TestEngine.withLimits(home, "stalled-backlog-bytes-max=10000");
        stalled = engine.server().getBrokerConnectionPlugins().stream()
                .filter(StalledConnections.class::isInstance)
                .map(StalledConnections.class::cast)
                .findAny()
                .orElseThrow();
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    @Test
    void subscriberThatWaitsForTheMemoryOfUnsentDataStaysConnected() throws Exception {
        var others = stalled.memory().open(() -> "others", () -> {});
        others.add(2 * stalled.memory().freeBytes());
        try {
            onlyTheStoppedSubscriberIsClosed("unsent", 50_000, others::close);
        } finally {
            others.close();
        }
    }

    @Test
    void subscriberThatWaitsForAConversionStaysConnected() throws Exception {
        var memory = ConversionMemory.ofThisProcess();
        try (var others = memory.reserve(memory.bytesMax())) {
            onlyTheStoppedSubscriberIsClosed("converted", 300_000, others::close);
        }
    }

    private static void onlyTheStoppedSubscriberIsClosed(String topic, int bytes, Runnable freeMemory)
            throws Exception {
        try (var healthy = engine.core();
                var stopped = engine.core()) {
            var session = healthy.createSession();
            var subscriber = session.createConsumer(session.createTopic(topic));
            stopped.stop();
            stopped.createSession().createConsumer(session.createTopic(topic));
            var message = session.createBytesMessage();
            message.writeBytes(new byte[bytes]);
            session.createProducer(session.createTopic(topic)).send(message);
            for (var queue : engine.server().getPostOffice().listQueuesForAddress(SimpleString.of(topic))) {
                await().until(() -> queue.getMessageCount() == 1);
                queue.deliverAsync();
                TestEngine.awaitExecutor(queue);
            }

            stalled.checkBacklogs();
            stalled.checkBacklogs();
            assertThat(stalled.largestBacklogBytes()).isZero();
            freeMemory.run();

            assertThat(subscriber.receive(30_000).getBody(byte[].class)).hasSize(bytes);
            await().until(() -> {
                stalled.checkBacklogs();
                return engine.used(ResourceLimit.CONNECTIONS) == 1;
            });
        }
    }
}
