/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.testing.LongGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the Helm chart renders, and how a release behaves on a real control plane. */
final class HelmChartIT {
    private static final String CHART = "src/dist/helm/quorummq";

    @TempDir
    private Path scratch;

    @Test
    @LongGroup.Helm
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void releaseKeepsItsMajorityAndItsMessagesThroughScalingAndUpgrades() throws Exception {
        try (var machine = Sandbox.boot(scratch)) {
            new HelmScenario(machine).runWithAllFeatures();
        }
    }

    @Test
    @LongGroup.Helm
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void defaultReleaseContinuesAfterReinstallationAndShrinks() throws Exception {
        try (var machine = Sandbox.boot(scratch)) {
            new HelmScenario(machine).runWithDefaults();
        }
    }

    /** A chart cannot read files outside its directory. */
    @ParameterizedTest
    @CsvSource({
        "../etc/broker.xml",
        "src/dist/monitoring/prometheus-rules.yaml",
        "src/dist/monitoring/grafana-dashboard.json"
    })
    void copyInChartEqualsItsOriginal(Path original) {
        assertThat(Path.of(CHART, "files").resolve(original.getFileName()))
                .as("run in distribution/: cp %s %s/files/", original, CHART)
                .hasSameBinaryContentAs(original);
    }

    @Test
    void chartPassesLint() throws Exception {
        var result = helm("lint", "--strict", CHART, "--values", "src/test/resources/sandbox/helm-values.yaml");

        assertThat(result.exitCode()).as(result.out()).isZero();
    }

    @Test
    void existingSecretsMakeEveryRenderingTheSame() throws Exception {
        var values = "clusterId=4e21b2cd-f8e1-4f64-ba5e-1cf1b90b2a55,logins.admin.existingSecret=a,"
                + "tls.nodes.existingSecret=b,tls.clients.enabled=true,tls.clients.existingSecret=c";

        assertThat(render(values)).isNotEmpty().isEqualTo(render(values));
    }

    @Test
    void nodeAcceptsTheRenderedConfiguration() throws Exception {
        var files = object(
                render("backup.enabled=true,backup.intervalSeconds=2678400,protocols={CORE,MQTT},"
                        + "settings.QueuePlugin.queues-max=5000,settings.QueuePlugin.as-sent-addresses=a&b,"
                        + "settings.ReplicationPlugin.election-timeout-millis=900,"
                        + "plugins[0].className=io.quorummq.plugins.EventLogWriter"),
                "Secret",
                "quorummq-files");
        var xml =
                new String(Base64.getDecoder().decode((String) files.map("data").get("broker.xml")), UTF_8);
        var launcher = DistributionLauncher.assembled(scratch);
        launcher.run("create", "node");
        Files.writeString(scratch.resolve("node/etc/broker.xml"), xml);

        var check = launcher.run("check", "node");

        assertThat(check.exitCode()).as(check.out() + check.err()).isZero();
        assertThat(xml)
                .contains("protocols=CORE,MQTT;", "\"2678400\"", "\"a&amp;b\"", "\"900\"", "EventLogWriter")
                .containsOnlyOnce("election-timeout-millis");
    }

    @Test
    void specificPluginPropertyPrecedesTheWildcardThatMatchesIt() throws Exception {
        var objects = render(
                "plugins[0].className=a.B,plugins[0].properties.acme\\.#=any,plugins[0].properties.acme\\.orders=one");
        var xml =
                (String) object(objects, "Secret", "quorummq-files").map("data").get("broker.xml");

        assertThat(new String(Base64.getDecoder().decode(xml), UTF_8))
                .containsSubsequence("\"acme.orders\"", "\"acme.#\"");
    }

    @Test
    void monitoringObjectsHaveTheRulesAndSelectTheAdminPort() throws Exception {
        var objects = render("monitoring.serviceMonitor.enabled=true,monitoring.prometheusRule.enabled=true,"
                + "monitoring.dashboard.enabled=true");

        var rules = YamlValue.documents(Files.readString(Path.of(CHART, "files/prometheus-rules.yaml")));
        assertThat(object(objects, "PrometheusRule", "quorummq").at("spec")).isEqualTo(rules.get(0));
        assertThat(object(objects, "ConfigMap", "quorummq-dashboard")
                        .map("data")
                        .get("quorummq.json"))
                .isEqualTo(Files.readString(Path.of(CHART, "files/grafana-dashboard.json")));
        var monitor = object(objects, "ServiceMonitor", "quorummq");
        var service = object(objects, "Service", "quorummq-nodes");
        assertThat(monitor.map("spec.selector.matchLabels")).isEqualTo(service.map("metadata.labels"));
        assertThat(service.named(
                        "spec.ports", monitor.list("spec.endpoints").get(0).text("port")))
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas=2                                     | replicas
            heap=1Gi                                       | heap
            tls.enabled=true                               | enabled
            tls.clients.existingSecret=mine                | tls.clients.enabled is false
            logins.external.rules.user\\.alice=roles=shop  | logins.external.existingSecret is empty
            backup.restoreFrom=monday                      | backup.existingClaim is empty
            files.broker\\.xml=<configuration/>            | has no </acceptors>
            fullnameOverride=a-name-of-thirty-characters-xx | allowed: up to 29
            """)
    void invalidValueIsRejectedByName(String value, String error) throws Exception {
        var result = helm("template", "quorummq", CHART, "--set", value);

        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains(error);
    }

    private static YamlValue object(List<YamlValue> objects, String kind, String name) {
        return objects.stream()
                .filter(object -> object.text("kind").equals(kind)
                        && object.text("metadata.name").equals(name))
                .findFirst()
                .orElseThrow();
    }

    private List<YamlValue> render(String values) throws Exception {
        var result = helm("template", "quorummq", CHART, "--set", values);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return YamlValue.documents(result.out());
    }

    private NodeCommandResult helm(String... arguments) throws Exception {
        TestPrerequisites.programs("helm");
        var command = new ProcessBuilder("helm");
        command.command().addAll(List.of(arguments));
        return DistributionLauncher.run(command, scratch, TestCluster.PATIENCE);
    }
}
