/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.activemq.artemis.api.jms.management.JMSManagementHelper;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which uses of a tenant keep an automatic split from spreading it. */
final class AutomaticSpreadTest {
    @ParameterizedTest
    @CsvSource({
        "operator, spread=0",
        "large, too large",
        "management, management requests",
        "events, notifications",
        "uuid, UUID"
    })
    void obstacleOutlastsItsClientAndARestartUntilTheOperatorSpreadsTheTenant(
            String use, String reason, @TempDir Path home) throws Exception {
        try (var engine = TestEngine.with(home, "", EngineSettings.of(Map.of(), new MemoryBudget(128 << 20)))) {
            try (var connection = engine.core()) {
                var session = connection.createSession();
                var temporary = session.createTemporaryQueue();
                session.createProducer(temporary).send(session.createMessage());
                session.createProducer(session.createQueue("orders"))
                        .send(session.createTextMessage("x".repeat(200_000)));
                assertThat(obstacle(engine)).isEmpty();

                use(engine, session, use);
            }
            await().until(() -> !engine.server()
                    .getStorageManager()
                    .getPersistedKeyValuePairs("quorummq.spread-obstacle")
                    .isEmpty());
            engine.restart();

            assertThat(obstacle(engine).orElseThrow()).contains(reason, "quorummq tenant set default spread=1");
            TestEngine.now(engine.broker().tenants().orElseThrow().spread(TenantName.DEFAULT, true));
            assertThat(obstacle(engine)).isEmpty();
        }
    }

    private static void use(TestEngine engine, Session session, String use) throws Exception {
        switch (use) {
            case "operator" ->
                TestEngine.now(engine.broker().tenants().orElseThrow().forbidSpreading(TenantName.DEFAULT));
            case "large" -> {
                var message = session.createBytesMessage();
                message.writeBytes(new byte[(int) engine.engine().outboxes().messageBytesMax() + 1]);
                session.createProducer(session.createQueue("orders")).send(message);
            }
            case "management" -> {
                var request = session.createMessage();
                JMSManagementHelper.putAttribute(request, "broker", "version");
                session.createProducer(session.createQueue("activemq.management"))
                        .send(request);
            }
            case "events" -> session.createConsumer(session.createTopic("activemq.notifications"));
            default ->
                session.createProducer(session.createQueue(UUID.randomUUID().toString()));
        }
    }

    private static Optional<String> obstacle(TestEngine engine) {
        return engine.engine().splitCheck().obstacle(TenantName.DEFAULT, NameRange.ofPrefix("o"), true);
    }
}
