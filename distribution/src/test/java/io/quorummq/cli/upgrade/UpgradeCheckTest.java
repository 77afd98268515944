/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.testing.OtherUserProxy;
import io.quorummq.upgrade.ReleaseFixtures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the upgrade steps that {@code check} reports. {@code UpgradeIT} runs it beside a node of the previous release. */
final class UpgradeCheckTest {
    @TempDir
    private Path directory;

    @Test
    void stepsHaveTheNumbersOfTheChangelog() throws Exception {
        var newest = Files.readString(Path.of("../CHANGELOG.md")).split("\n## ", -1)[1];

        assertThat(Pattern.compile("(?m)^(\\d+)\\. \\*\\*(.*?)\\.\\*\\*")
                        .matcher(newest)
                        .results()
                        .map(step -> step.group(1) + " " + step.group(2)))
                .containsExactlyElementsOf(Stream.of(UpgradeStep.values())
                        .map(step -> step.number() + " " + step.title())
                        .toList());
    }

    @Test
    void stoppedInstanceGetsTheStepsThatItsFilesReveal() throws Exception {
        var home = unpack("no-settings");

        assertThat(report(home))
                .contains("step 1 (Redelivered flag)", "fewer than 16 characters: short-key", "the node is not running")
                .containsPattern("\\(Roles\\): .*no-roles, AKIDno-roles, empty-roles, writer, AKIDreader, two-keys")
                .containsPattern("\\(Shared subscriptions\\): .*: sender, AKIDconsumer, mixed")
                .containsPattern("will be unreadable: ops, no-roles, empty-roles")
                .contains("Also read steps 11 to 19 and step 21")
                .doesNotContain("Routing", "STOMP", "OIDC", "Metrics", "Shards");
    }

    @Test
    void nodeOfAnotherOperatingSystemUserIsReported() throws Exception {
        var home = unpack("no-settings");
        try (var other = new OtherUserProxy(1)) {
            ClusterConfiguration.read(home.cluster())
                    .with("n9", new NodeAddress("127.0.0.1", other.port()))
                    .write(home.cluster());

            assertThat(report(home)).contains("node n9 will be rejected", "Run all nodes of the cluster as one user");
        }
    }

    @Test
    void settingsDecideWhichStepsApply() throws Exception {
        var home = unpack("one-node");
        var brokerXml = new BrokerXmlEditor(home.directory());
        brokerXml.replace(
                "QueuePlugin\"/>",
                "QueuePlugin\"><property key='qpid-jms-redelivered-flag' value='false'/></broker-plugin>");
        brokerXml.replace("stompPrefixes=true;", "");
        brokerXml.replace("admin.host:127.0.0.1", "admin.host:0.0.0.0");
        assertThat(report(home)).doesNotContain("Routing");
        Files.delete(home.configurationFiles().revision());
        brokerXml.replace("<auto-delete-queues>false</auto-delete-queues>", "<!-- $0 -->");

        assertThat(report(home))
                .contains("new defaults: auto-delete-queues\n", "stompPrefixes=true: core\n", "(Metrics)", "3 shards")
                .containsPattern("\\(Shared subscriptions\\): .*AKIDreader")
                .doesNotContainPattern("\\(Roles\\): .*AKIDreader")
                .doesNotContain("Redelivered flag");
    }

    @Test
    @Tag("slow")
    void currentClusterListsOnlyTheQueuesThatDeleteAfterFourDays() throws Exception {
        try (var cluster = ShardedCluster.started(directory, 1, 1)) {
            cluster.command("queue", "create", "kept");
            cluster.command("topic", "create", "news");
            cluster.command("subscription", "create", "news", "owned", "kept");
            assertThat(report(cluster.home("n1"))).isEmpty();

            cluster.command("queue", "create", "orders", "retentionSeconds=4d");

            assertThat(report(cluster.home("n1")))
                    .isEqualTo("upgrade step 22 (Retention): these queues delete their messages after four days:"
                            + " orders of tenant default");
        }
    }

    private InstanceDirectory unpack(String archive) throws Exception {
        ReleaseFixtures.V0_5_0.unpack(archive, directory);
        return InstanceDirectory.at(directory.resolve("n1"));
    }

    private static String report(InstanceDirectory home) {
        return String.join("\n", UpgradeCheck.of(home));
    }
}
