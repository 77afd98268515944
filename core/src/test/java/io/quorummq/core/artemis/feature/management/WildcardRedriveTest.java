/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.tenant.TestRanges;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.remote.OtherShards;
import io.quorummq.core.remote.RemoteQueues;
import io.quorummq.core.remote.TenantPart;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.Session;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a dead letter returns to its wildcard subscription under its own topic, on whichever shard that is. */
final class WildcardRedriveTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static LinkedShards shards;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        shards = LinkedShards.start(
                directory, home -> TestEngine.with(home, "<max-delivery-attempts>1</max-delivery-attempts>"), "far");
    }

    @AfterAll
    static void stop() {
        shards.close();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            near, true,  10
            near, false, 10
            near, false, 300000
            far,  true,  10
            far,  true,  300000
            far,  false, 10
            far,  false, 300000
            """)
    void redrivenMessageHasItsOwnTopic(String place, boolean byAmqp, int size) throws Exception {
        var engine = shards.shard(0);
        var news = place + "-" + byAmqp + size;
        try (var connection = engine.core(news);
                var producing = byAmqp ? engine.amqp() : engine.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var topic = session.createTopic(news + ".sport");
            var failing = session.createDurableConsumer(session.createTopic(news + ".*"), "failing");
            var sending = producing.createSession();
            sending.createProducer(sending.createTopic(news + ".sport"))
                    .send(sending.createTextMessage("x".repeat(size)));
            assertThat(failing.receive(PATIENCE.toMillis())).isNotNull();
            session.rollback();
            await().atMost(PATIENCE)
                    .until(() -> engine.server().locateQueue("DLQ").getMessageCount() == 1);
            var other = session.createConsumer(topic);

            var redrive = new MessageMove.Request(
                    MessageMove.Kind.REDRIVE, "DLQ", MessageSelection.ALL, "", Long.MAX_VALUE, 100_000);
            engine.broker().management("", TenantName.DEFAULT).move(redrive, remoteQueues());

            var redriven = failing.receive(PATIENCE.toMillis());
            assertThat(redriven.getBody(String.class)).hasSize(size);
            session.commit();
            assertThat(redriven.getJMSDestination()).isEqualTo(topic);
            assertThat(other.receiveNoWait()).isNull();
            await().atMost(PATIENCE)
                    .until(() -> engine.server().locateQueue("DLQ").getMessageCount() == 0);
        }
    }

    /** Answers the only question that a move has for other shards, which the HTTP server asks in a node. */
    private static RemoteQueues remoteQueues() {
        var others = (OtherShards) Proxy.newProxyInstance(
                OtherShards.class.getClassLoader(),
                new Class<?>[] {OtherShards.class},
                (proxy, method, arguments) -> CompletableFuture.completedStage(
                        shards.shard(1).broker().management("").destinationOf((String) arguments[0])));
        var tenant = new Tenant(TenantName.DEFAULT, Map.of(), 1, 0).withSpread(true);
        return new RemoteQueues(new TenantPart(TestRanges.withPrefix(tenant, "far", 1), 0), others);
    }
}
