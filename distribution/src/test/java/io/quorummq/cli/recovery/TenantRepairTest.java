/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.core.artemis.tenant.TenantRecords;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.config.PersistedKeyValuePair;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the repair of a tenant whose record on a data shard is unreadable. */
@Tag("slow")
final class TenantRepairTest {
    private static final CompletableFuture<StorageManager> STORAGE = new CompletableFuture<>();

    @Test
    void tenantThatIsCreatedAgainKeepsItsMessages(@TempDir Path directory) throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 2)) {
            new BrokerXmlEditor(cluster.home("n1").directory())
                    .replace(
                            "</broker-plugins>",
                            "<broker-plugin class-name='"
                                    + StorageFinder.class.getName().replace("$", "\\$") + "'/>$0");
            cluster.start("n1");
            cluster.command("tenant", "create", "acme", "--shard=1");
            cluster.command(
                    "credential",
                    "add",
                    "AKIDacme",
                    "--secret-key=keyOfTheTestUser",
                    "--tenant=acme",
                    "--role=quorummq-full-access");
            var queues = new Queues(cluster, "n1", new Credential("AKIDacme", "keyOfTheTestUser"));
            queues.create("orders");
            queues.send("orders", List.of("kept"));
            STORAGE.getNow(null).storeKeyValuePair(new PersistedKeyValuePair(TenantRecords.KIND, "acme", "created=x"));
            cluster.stop("n1");
            cluster.start("n1");

            await().atMost(ShardedCluster.PATIENCE)
                    .until(() -> cluster.status().warnings().toString().contains("acme"));
            cluster.command("tenant", "create", "acme", "maxQps=2000");
            cluster.stop("n1");
            cluster.start("n1");

            assertThat(queues.drain("orders", 1)).containsExactly("kept");
            assertThat(cluster.status().warnings()).noneMatch(warning -> warning.contains("acme"));
        }
    }

    /** Finds the storage of the shard that has the tenant's queue. */
    public static final class StorageFinder implements ActiveMQServerPlugin {
        @Override
        public void afterCreateQueue(Queue queue) {
            if (queue.getName().toString().endsWith("orders")) {
                STORAGE.complete(queue.getPagingStore().getStorageManager());
            }
        }
    }
}
