/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the response to a prepare while a login or a tenant is leaving the shard. */
final class RejectedPrepareTest {
    @Test
    void responseIsDelayedWithoutBlockingAThread(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = engine.xa()) {
            var resource = connection.createXASession().getXAResource();
            var xid = new XidImpl(new byte[] {1}, 1, new byte[] {2});
            resource.start(xid, XAResource.TMNOFLAGS);
            resource.end(xid, XAResource.TMSUCCESS);
            engine.engine().splitCheck().beginDeparture(TestEngine.CREDENTIAL.secretId());
            var begun = System.nanoTime();

            var error = CompletableFuture.supplyAsync(
                    () -> catchThrowableOfType(XAException.class, () -> resource.prepare(xid)));
            var ended = error.thenApply(any -> System.nanoTime());

            await().pollInterval(Duration.ofMillis(50))
                    .failFast(RejectedPrepareTest::isThreadBlocked)
                    .until(ended::isDone);
            assertThat(error.join().errorCode).isEqualTo(XAException.XAER_RMERR);
            assertThat(Duration.ofNanos(ended.join() - begun)).isGreaterThan(Duration.ofMillis(240));
            resource.rollback(xid);
        }
    }

    private static boolean isThreadBlocked() {
        return Thread.getAllStackTraces().values().stream()
                .map(Arrays::toString)
                .anyMatch(stack -> stack.contains("parkNanos") && stack.contains("Branch.beforePrepare"));
    }
}
