/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Evaluates the alert rules, the dashboard's totals and the manual's query for KEDA with Prometheus' own {@code promtool}. */
final class MonitoringQueriesIT {
    private static final Path MONITORING = Path.of("src/dist/monitoring");

    @Test
    void alertsAndTotalsAreCorrectWithSeveralShards(@TempDir Path scratch) throws Exception {
        TestPrerequisites.programs("promtool");
        var cases = Files.readString(Path.of("src/test/resources/monitoring/shards.yaml"));
        var dashboard = YamlValue.documents(Files.readString(MONITORING.resolve("grafana-dashboard.json")))
                .get(0);
        for (var panel : dashboard.list("panels")) {
            var query = panel.list("targets").get(0).text("expr").replace("$job", "quorummq");
            cases = cases.replace("panel(" + panel.text("title") + ")", query);
        }
        var scaledObject = Pattern.compile("(?s)kind: ScaledObject.*?query: (.*?)\n")
                .matcher(Files.readString(Path.of("../docs/deployment/kubernetes.md")));
        assertThat(scaledObject.find()).isTrue();
        cases = cases.replace("keda()", scaledObject.group(1));
        var file = Files.writeString(scratch.resolve("cases.yaml"), cases);
        Files.copy(MONITORING.resolve("prometheus-rules.yaml"), scratch.resolve("prometheus-rules.yaml"));

        var result = DistributionLauncher.run(
                new ProcessBuilder("promtool", "test", "rules", file.toString()), scratch, TestCluster.PATIENCE);

        assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
    }
}
