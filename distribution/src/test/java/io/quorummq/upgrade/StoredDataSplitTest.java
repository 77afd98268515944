/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.credential.Credential;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a cluster of the last release without shards opens with one shard, and that its stored tenant can then be split off. */
@Tag("slow")
final class StoredDataSplitTest {
    private static final Duration WAIT = Duration.ofSeconds(20);

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void storedTenantMovesWithItsMessagesAndLimits(@TempDir Path directory) throws Exception {
        try (var cluster = StoredCluster.withStoredClock(ReleaseFixtures.V0_2_0, "one-node", directory)) {
            assertThat(cluster.status().shards()).hasSize(1);
            assertThat(cluster.data().resolve("layout")).doesNotExist();

            assertThat(cluster.command("shard", "split", "--tenant=acme")).contains("the prepared XA transaction");
            try (var connection = cluster.xa()) {
                var resource = connection.createXASession().getXAResource();
                for (var prepared : resource.recover(XAResource.TMSTARTRSCAN)) {
                    resource.rollback(prepared);
                }
            }
            assertThat(cluster.command("shard", "split", "--tenant=acme")).contains("Tenant acme is on shard 1");

            assertThat(cluster.status().shards().get(1).tenants()).isEqualTo(1);
            try (var acme = cluster.cmq(new Credential("AKIDacme", "keyOfAcme"))) {
                assertThat(acme.receiveMessage("orders", WAIT)
                                .join()
                                .orElseThrow()
                                .body())
                        .isEqualTo("of-acme");
                assertThatThrownBy(() -> acme.createQueue("second", Map.of()).join())
                        .hasMessageContaining("4450");
            }
            assertThat(cluster.cmq()
                            .receiveMessage("fruit", WAIT)
                            .join()
                            .orElseThrow()
                            .body())
                    .isEqualTo("old");
        }
    }
}
