/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.RestUser;
import io.quorummq.cli.ShardedCluster;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.node.restore.InstanceRestorer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a user keeps its permissions, and gains none, where {@code broker.xml} lacks the security settings. */
@Tag("slow")
final class RolesAfterRecoveryTest {
    private static final Credential SHOP = new Credential("shop", "keyOfTheTestUser");
    private static final String SETTINGS = """
            <security-settings>
              <security-setting match="#"><permission type="send" roles="\\${unset.role:shop}"/></security-setting>
              <security-setting match="payroll"/>
            </security-settings></core>""";

    @TempDir
    private Path directory;

    @Test
    void backupRestoresThePermissionsOfItsUsers() throws Exception {
        var backup = directory.resolve("backup").toString();
        try (var cluster = new ShardedCluster(directory.resolve("first"), 1, 1)) {
            addSettings(cluster, "n1");
            cluster.start("n1");
            cluster.command("credential", "add", "shop", "--secret-key=" + SHOP.secretKey(), "--role=shop");
            cluster.command("queue", "create", "orders");
            cluster.command("queue", "create", "payroll");
            assertThat(allowed(cluster, "n1")).containsExactly("POST /queues/orders/messages x");
            cluster.command("backup", backup);

            cluster.stop("n1");
            new BrokerXmlEditor(cluster.home("n1").directory())
                    .replace("(?s)<security-settings>.*</security-settings>", "");
            cluster.start("n1");
            assertThat(allowed(cluster, "n1")).isEmpty();
        }

        try (var restored = new ShardedCluster(directory.resolve("restored"), 1, 1)) {
            InstanceRestorer.of(restored.home("n1")).restoreBackup(Path.of(backup));
            restored.start("n1");

            assertThat(allowed(restored, "n1")).containsExactly("POST /queues/orders/messages x");
            assertThat(restored.command("config", "history")).contains("restored users");
        }
    }

    @Test
    void upgradeGivesNoFullAccessIfOnlyTheLeaderLacksTheSettings() throws Exception {
        try (var cluster = new ShardedCluster(directory, 2, 1)) {
            addSettings(cluster, "n2");
            cluster.start("n1", "n2");
            // A transfer is an election, which the other node can win if this one stalls.
            await().atMost(PATIENCE).until(() -> {
                cluster.commandOn("n1", "cluster", "transfer", "n1");
                return cluster.leaderOf(0).equals("n1");
            });

            EarlierFounding.simulate(cluster.node("n1"), "shop " + SHOP.secretKey() + " roles=shop");

            var credentials = cluster.node("n1").assembly().credentials();
            await().atMost(PATIENCE).until(() -> credentials.implicitAccess().isEmpty());
            assertThat(credentials.find("shop").orElseThrow().roles()).containsExactly("shop");
            assertThat(credentials.list()).anyMatch(Credential::isAdministrator);
        }
    }

    private static void addSettings(ShardedCluster cluster, String node) throws IOException {
        new BrokerXmlEditor(cluster.home(node).directory()).replace("</core>", SETTINGS);
    }

    private static List<String> allowed(ShardedCluster cluster, String node) throws Exception {
        var allowed = new ArrayList<String>();
        var rest = new RestUser(cluster.port(node, Port.CMQ), SHOP);
        for (var request : List.of(
                "POST /queues/orders/messages x",
                "GET /queues/orders/messages",
                "POST /queues/payroll/messages x",
                "DELETE /queues/payroll")) {
            var status = rest.status(request);
            if (status != 403) {
                assertThat(status).as(request).isLessThan(300);
                allowed.add(request);
            }
        }
        return allowed;
    }
}
