/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.leadership.HeldLog;
import io.quorummq.replication.leadership.LogWriterLimits;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a large message that arrives while the Raft log has no capacity. */
@Tag("slow")
final class LargeMessageBacklogTest {
    @Test
    void confirmedCoreMessageHasAllOfItsChunks(@TempDir Path home) throws Exception {
        var fixture = new EngineFixture(home);
        try (var log = new HeldLog(home.resolve("files"), LogWriterLimits.DEFAULT.withWaitingBytesMax(1 << 20));
                var engine = fixture.engine(log.files())) {
            engine.start();
            try (var connection = fixture.core()) {
                connection.start();
                var session = connection.createSession();
                var queue = session.createQueue("large");
                var producer = session.createProducer(queue);
                var message = session.createBytesMessage();
                var body = new byte[5_000_000];
                message.writeBytes(body);

                log.hold();
                CompletableFuture.delayedExecutor(4, TimeUnit.SECONDS).execute(log::release);
                producer.send(message);

                assertThat(session.createConsumer(queue).receive(30_000).getBody(byte[].class).length)
                        .isEqualTo(body.length);
            }
        }
    }
}
