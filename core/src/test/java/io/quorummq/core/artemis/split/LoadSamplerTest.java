/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.tenant.ConsumerLogins.Group;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LoadSamplerTest {
    @Test
    void ratesCoverTheMessagesSinceThePreviousSample(@TempDir Path home) {
        try (var engine = TestEngine.inMemory(home)) {
            var nanos = new AtomicLong();
            var server = engine.server();
            var sampler = new LoadSampler(
                    server,
                    new TenantResolver(0, server.getConfiguration()),
                    id -> Optional.empty(),
                    engine.deferredQueues(),
                    nanos::get);
            engine.create("Busy", QueueAttributes.DEFAULT);
            engine.create("quiet", QueueAttributes.DEFAULT);
            engine.sendTo("quiet", "earlier", Duration.ZERO);
            await().until(() -> engine.gate("quiet").getMessagesAdded() == 1);
            assertThat(sampler.sampleRate()).isZero();

            for (var sent = 0; sent < 6; sent++) {
                engine.sendTo("Busy", "body", Duration.ZERO);
            }
            await().until(() -> engine.gate("Busy").getMessagesAdded() == 6);
            nanos.addAndGet(Duration.ofSeconds(2).toNanos());

            assertThat(sampler.sampleRate()).isEqualTo(3);
            assertThat(sampler.names())
                    .filteredOn(load -> load.bytes() > 0)
                    .extracting(NameLoad::name, NameLoad::queues, NameLoad::rate)
                    .containsOnly(tuple("busy", 1L, 3.0), tuple("quiet", 1L, 0.0));
            assertThat(sampler.names()).noneMatch(load -> load.name().startsWith("activemq."));
        }
    }

    @Test
    void loginIsTiedToTheNamesThatItsClosedProducersAndConsumersHaveUsed(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            var sampler = engine.engine().loadSampler();
            List.of("sent", "received", "http").forEach(queue -> engine.create(queue, QueueAttributes.DEFAULT));
            var bodies = ForwardingShards.numbered("m", 500);

            // A slow machine may need several rounds to reach the rate from which a login counts.
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                sampler.sampleRate();
                engine.sendTo("http", "body", Duration.ZERO);
                engine.sendTo("received", "body", Duration.ZERO);
                try (var connection = engine.core()) {
                    var session = connection.createSession(Session.SESSION_TRANSACTED);
                    ForwardingShards.send(session, "sent", bodies);
                    session.createConsumer(session.createQueue("received")).receive(10_000);
                    session.commit();
                }
                sampler.sampleRate();

                assertThat(sampler.busyLogins(TenantName.DEFAULT))
                        .containsExactly(new Group(
                                TestEngine.CREDENTIAL.secretId(),
                                Optional.empty(),
                                Set.of("sent", "received"),
                                Set.of(),
                                false));
            });
            sampler.sampleRate();
            assertThat(sampler.busyLogins(TenantName.DEFAULT)).isEmpty();
        }
    }
}
