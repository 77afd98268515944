/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.tenant.TenantName;
import java.nio.file.Path;
import java.time.Duration;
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
                    server, new TenantResolver(0, server.getConfiguration()), engine.deferredQueues(), nanos::get);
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
                    .contains(
                            new NameLoad(TenantName.DEFAULT, "busy", 1, 3),
                            new NameLoad(TenantName.DEFAULT, "quiet", 1, 0))
                    .noneMatch(load -> load.name().startsWith("activemq."));
        }
    }
}
