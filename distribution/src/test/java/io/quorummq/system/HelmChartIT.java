/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.testing.LongGroup;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xml.sax.InputSource;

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

    @Test
    @LongGroup.Helm
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void rollbackRestoresThePodsAfterAPartlyAppliedUpgrade() throws Exception {
        try (var machine = Sandbox.boot(scratch)) {
            new HelmScenario(machine).runWithRejectedObjects();
        }
    }

    @Test
    @LongGroup.Helm
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void releaseTakesOverTheVolumesOfThePlainManifests() throws Exception {
        try (var machine = Sandbox.boot(scratch)) {
            new HelmScenario(machine).runFromManifests();
        }
    }

    /** A chart cannot read files outside its directory. */
    @ParameterizedTest
    @CsvSource({"src/dist/monitoring/prometheus-rules.yaml", "src/dist/monitoring/grafana-dashboard.json"})
    void copyInChartEqualsItsOriginal(Path original) {
        assertThat(Path.of(CHART, "files").resolve(original.getFileName()))
                .as("run in distribution/: cp %s %s/files/", original, CHART)
                .hasSameBinaryContentAs(original);
    }

    /** During an upgrade, a pod of 0.5.0 that restarts reads the new chart's file, so that spells out the built-in routing. */
    @Test
    void brokerXmlInChartEqualsItsOriginalExceptForTheAddresses() throws Exception {
        var addresses = "(?s)</acceptors>.*</addresses>";

        assertThat(Files.readString(Path.of(CHART, "files/broker.xml")).replaceFirst(addresses, ""))
                .isEqualTo(Files.readString(Path.of("../etc/broker.xml")).replaceFirst(addresses, ""));
    }

    @Test
    void chartPassesLint() throws Exception {
        var result = helm("lint", "--strict", CHART, "--values", "src/test/resources/sandbox/helm-values.yaml");

        assertThat(result.exitCode()).as(result.out()).isZero();
    }

    @Test
    void existingSecretsMakeEveryRenderingTheSame() throws Exception {
        var values = "clusterId=4e21b2cd-f8e1-4f64-ba5e-1cf1b90b2a55,logins.admin.existingSecret=a,"
                + "tls.nodes.existingSecret=b,tls.clients.enabled=true,tls.clients.existingSecret=c,"
                + "monitoring.serviceMonitor.enabled=true,monitoring.serviceMonitor.existingSecret=d";

        assertThat(render(values)).isNotEmpty().isEqualTo(render(values));
    }

    @ParameterizedTest
    @CsvSource({
        "replicas=3,                     amqps core-tls https",
        "tls.clients.keepPlaintext=true, amqp amqps cmq core core-tls https",
        "tls.clients.enabled=false,      amqp cmq core"
    })
    void newReleaseHasOnlyTlsPortsByDefault(String value, String ports) throws Exception {
        assertThat(object(render(value), "Service", "quorummq").list("spec.ports"))
                .map(port -> port.text("name"))
                .containsExactly(ports.split(" "));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void prometheusLogsInOverTlsForTheMetricsOfQueues(boolean clientsHaveTls) throws Exception {
        var objects = render("monitoring.serviceMonitor.enabled=true,tls.clients.enabled=" + clientsHaveTls);

        assertThat(object(objects, "Secret", "quorummq-id")
                        .map("metadata.annotations")
                        .get("quorummq.io/client-tls"))
                .as("what a reinstalled release reads, because both have a certificate")
                .isEqualTo(String.valueOf(clientsHaveTls));
        var scrape = object(objects, "ServiceMonitor", "quorummq-queues")
                .list("spec.endpoints")
                .get(0);
        var login = scrape.text("basicAuth.password.name");
        assertThat(object(objects, "Secret", login).map("data").get("secret-key"))
                .isNotNull();
        assertThat(object(objects, "Deployment", "quorummq-rollout").list("spec.template.spec.volumes"))
                .anyMatch(volume -> volume.text("name").equals("metrics")
                        && volume.text("secret.secretName").equals(login));
        assertThat(object(objects, "Secret", scrape.text("tlsConfig.ca.secret.name"))
                        .map("data")
                        .get("ca.crt"))
                .isNotNull();
        assertThat(object(objects, "Service", "quorummq-nodes").named("spec.ports", scrape.text("port")))
                .isPresent();
        assertThat(evaluate(
                        brokerXml(objects), "//*[contains(@class-name, 'AdminPlugin')]/*[@key='https-port']/@value"))
                .isEqualTo("9443");
    }

    @Test
    void nodeAcceptsTheRenderedConfiguration() throws Exception {
        var xml = brokerXml(render("backup.enabled=true,backup.intervalSeconds=2678400,protocols={CORE,MQTT},"
                + "settings.QueuePlugin.queues-max=5000,settings.QueuePlugin.as-sent-addresses=a&b,"
                + "settings.ReplicationPlugin.election-timeout-millis=900,"
                + "plugins[0].className=io.quorummq.plugins.EventLogWriter"));
        var launcher = DistributionLauncher.assembled(scratch);
        launcher.run("create", "node");
        var keyStore = TestKeyStore.create(scratch, "quorummq");
        Files.writeString(scratch.resolve("node/etc/broker.xml"), xml.replace("/tmp/clients.p12", keyStore.toString()));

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

        assertThat(brokerXml(objects)).containsSubsequence("\"acme.orders\"", "\"acme.#\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<!-- <broker-plugin class-name=\"PLUGIN\"></broker-plugin> -->",
                "<broker-plugin class-name=\"PLUGIN\" />",
                "<broker-plugin\n class-name = 'PLUGIN'></broker-plugin >",
                "<broker-plugin class-name=\"PLUGIN\"><property value='>' key='keep'></property></broker-plugin>"
            })
    void valuesReachTheirPluginHoweverTheFileSpellsIt(String element) throws Exception {
        var plugin = "io.quorummq.node.backup.BackupPlugin";
        var file = Files.writeString(scratch.resolve("broker.xml"), """
                <core>
                  <acceptors><acceptor name='core'>tcp://0.0.0.0:61616?useEpoll=true;protocols=CORE</acceptor></acceptors>
                  <broker-plugins>%s<broker-plugin class-name="a.Next"></broker-plugin></broker-plugins>
                </core>""".formatted(element.replace("PLUGIN", plugin)));

        var xml = brokerXml(render(
                "tls.clients.enabled=false,backup.enabled=true,backup.keep=3,protocols={CORE,MQTT}",
                "--set-file=files.broker\\.xml=" + file));

        assertThat(evaluate(xml, "count(//property[@key='keep'])")).isEqualTo("1");
        assertThat(evaluate(xml, "//*[@class-name='" + plugin + "']/property[@key='keep']/@value"))
                .isEqualTo("3");
        assertThat(evaluate(xml, "//acceptor")).endsWith(";protocols=CORE,MQTT");
    }

    private static String evaluate(String xml, String path) throws Exception {
        return XPathFactory.newDefaultInstance().newXPath().evaluate(path, new InputSource(new StringReader(xml)));
    }

    @Test
    void argoCdKeepsWhatHelmKeeps() throws Exception {
        var kept = render("enabled=true,backup.enabled=true").stream()
                .filter(object -> object.text("metadata.name").matches("quorummq-(backup|id|admin|node-tls)"));

        assertThat(kept)
                .hasSize(4)
                .allSatisfy(object -> assertThat(Map.<Object, Object>copyOf(object.map("metadata.annotations")))
                        .containsEntry("helm.sh/resource-policy", "keep")
                        .containsEntry("argocd.argoproj.io/sync-options", "Prune=false,Delete=false"));
    }

    @Test
    void nodeServesUntilItHasLeftItsService() throws Exception {
        var node = object(render("replicas=3"), "StatefulSet", "quorummq")
                .list("spec.template.spec.containers")
                .get(0);

        assertThat(node.list("lifecycle.preStop.exec.command"))
                .map(YamlValue::value)
                .containsExactly("sleep", "5");
    }

    @Test
    void rolloutControllerCanMeetAQuota() throws Exception {
        var controller = render("rollout.resources.limits.cpu=500m,rollout.podAnnotations.mesh=off").stream()
                .filter(object -> object.text("kind").equals("Deployment"))
                .findFirst()
                .orElseThrow();

        assertThat(controller.list("spec.template.spec.containers").get(0).text("resources.limits.cpu"))
                .isEqualTo("500m");
        assertThat(controller.text("spec.template.metadata.annotations.mesh")).isEqualTo("off");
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
            tls.clients.enabled=false,tls.clients.existingSecret=mine | tls.clients.enabled is false
            clusterId=4e21b2cd-f8e1-4f64-ba5e-1cf1b90b2a55 | but tls.clients.enabled is not
            logins.external.rules.user\\.alice=roles=shop  | logins.external.existingSecret is empty
            backup.restoreFrom=monday                      | backup.existingClaim is empty
            files.broker\\.xml=<configuration/>            | has no </acceptors>
            protocols={MQTT},files.broker\\.xml=</acceptors></broker-plugins> | has no acceptor 'core'
            protocols={MQTT},files.broker\\.xml=<acceptor name="core">?protocols=STOMP</acceptors></broker-plugins> | list those too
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

    private static String brokerXml(List<YamlValue> objects) {
        var encoded =
                (String) object(objects, "Secret", "quorummq-files").map("data").get("broker.xml");
        return new String(Base64.getDecoder().decode(encoded), UTF_8);
    }

    private List<YamlValue> render(String values, String... options) throws Exception {
        var result = helm(Stream.concat(Stream.of("template", "quorummq", CHART, "--set", values), Stream.of(options))
                .toArray(String[]::new));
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
