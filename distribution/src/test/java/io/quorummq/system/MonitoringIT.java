/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Validates the distribution's dashboard and alert rules against the metrics that the leader of a real cluster exports.
 */
@Tag("timing")
final class MonitoringIT {
    private static ExportedMetrics exported;

    /**
     * Uses two nodes with TLS, because the lag metric requires a follower and the certificate metrics require TLS
     * between the nodes and on a port for clients. The placement metrics require several shards.
     */
    @BeforeAll
    static void scrapeALeader(@TempDir Path directory) throws Exception {
        var launcher = DistributionLauncher.assembled(directory)
                .with(Map.of(
                        "QUORUMMQ_RAFT_ELECTION_TIMEOUT_MILLIS",
                        "1500",
                        "QUORUMMQ_ADMIN_HTTPS_PORT",
                        "0",
                        "QUORUMMQ_ADMIN_KEY_STORE",
                        TestKeyStore.create(directory, "changeit").toString(),
                        "QUORUMMQ_ADMIN_KEY_STORE_PASSWORD",
                        "changeit"));
        var offset = ReservedPorts.offset(2);
        assertThat(launcher.run("create", "nodes", "--nodes=2", "--shards=2", "--tls", "--port-offset=" + offset)
                        .exitCode())
                .isZero();
        var second =
                launcher.start(directory.resolve("out"), directory.resolve("err"), List.of("run", "--home=nodes/n2"));
        try (var first = RunningNode.start(launcher, directory, List.of(), "--home=nodes/n1")) {
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> launcher.run("cluster", "transfer", "n1", "--home=nodes/n1")
                            .isSuccess());
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> launcher.run("send", "DLQ", "hello", "--home=nodes/n1")
                            .isSuccess());
            exported = new ExportedMetrics(await().atMost(TestCluster.PATIENCE)
                    .until(() -> scrape(first), page -> page.contains("quorummq_placement_moves")));
        } finally {
            second.destroyForcibly().waitFor();
        }
    }

    private static String scrape(RunningNode node) throws IOException {
        try (var page = node.adminEndpoint().resolve("/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }

    @Test
    void alertRulesUseOnlyExportedMetrics() throws IOException {
        var rules =
                read("prometheus-rules.yaml").list("groups").stream().flatMap(group -> group.list("rules").stream());

        assertThat(rules)
                .isNotEmpty()
                // A healthy node has no series with the labels of this rule. MetricsTest checks them.
                .filteredOn(rule -> !rule.text("expr").contains("quorummq_queue_unreadable_items"))
                .flatMap(rule -> exported.findUnknown(rule.text("expr"), rule.text("annotations")))
                .isEmpty();
    }

    @Test
    void dashboardPanelsUseOnlyExportedMetrics() throws IOException {
        var queries =
                read("grafana-dashboard.json").list("panels").stream().flatMap(panel -> panel.list("targets").stream());

        assertThat(queries)
                .isNotEmpty()
                .flatMap(query -> exported.findUnknown(query.text("expr"), query.text("legendFormat")))
                .isEmpty();
    }

    @Test
    void dashboardVariablesUseOnlyExportedMetrics() throws IOException {
        var queries = read("grafana-dashboard.json").list("templating.list").stream()
                .filter(variable -> variable.text("type").equals("query"))
                .map(variable ->
                        variable.text("query").replaceAll("label_values\\((.*), (\\w+)\\)", "sum by ($2) ($1)"));

        assertThat(queries)
                .isNotEmpty()
                .flatMap(query -> exported.findUnknown(query, ""))
                .isEmpty();
    }

    @Test
    void detectsUnknownMetricsLabelsAndValues() {
        var query = "sum by (topic) (quorummq_queue_messages{state=\"ready\"}) / rate(quorummq_sent_total[5m])";

        assertThat(exported.findUnknown(query, "{{ $labels.node }}"))
                .containsExactly(
                        "quorummq_queue_messages state=ready",
                        "quorummq_queue_messages topic",
                        "quorummq_queue_messages node",
                        "quorummq_sent_total");
    }

    private static YamlValue read(String name) throws IOException {
        return YamlValue.documents(Files.readString(
                        DistributionLauncher.assembledDirectory().resolve("monitoring/" + name)))
                .get(0);
    }
}
