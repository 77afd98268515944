/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.reference;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.admin.Metrics;
import io.quorummq.cli.plugin.RecordingPlugin;
import io.quorummq.config.Port;
import io.quorummq.core.artemis.tls.AcceptorTls;
import io.quorummq.node.monitoring.CertificateExpiryMonitor;
import io.quorummq.node.monitoring.TlsMonitor;
import io.quorummq.queues.TestNode;
import io.quorummq.replication.peer.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.TransportConfiguration;

/** Obtains the product's metrics from its registries and from its source code. */
final class MetricSources {
    private static final List<String> MODULES = List.of(
            "core", "ratis-replication", "ratis-replication/control-plane", "cmq-rest-bridge", "distribution/node");
    private static final Pattern METER_NAME = Pattern.compile("\"(quorummq\\.[a-z0-9.]+)\"");

    private MetricSources() {}

    /** Returns, in the Prometheus text format, every metric that a single node can report. */
    static String scrape(Path directory) throws IOException {
        return scrapeNode(directory) + scrapeCertificateMonitor(directory);
    }

    /** Returns the names of all meters in the source code, including those that a single node does not report. */
    static Set<String> namesInSourceCode() throws IOException {
        var names = new TreeSet<String>();
        for (var module : MODULES) {
            try (var files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (var file : files.filter(Files::isRegularFile).toList()) {
                    var source = Files.readString(file);
                    if (source.contains("import io.micrometer.")) {
                        METER_NAME
                                .matcher(source)
                                .results()
                                .forEach(name -> names.add(name.group(1).replace('.', '_')));
                    }
                }
            }
        }
        return names;
    }

    private static String scrapeNode(Path directory) throws IOException {
        try (var node = new TestNode(
                        directory,
                        xml -> xml.replace(
                                "</broker-plugins>",
                                "<broker-plugin class-name='" + RecordingPlugin.class.getName()
                                        + "'><property key='log' value='metrics'/></broker-plugin></broker-plugins>"));
                var cmq = node.cmq()) {
            // Some metrics exist only for a CMQ queue, for another queue, or for a tenant with a limit.
            cmq.call("CreateQueue", Map.of("queueName", "orders")).join();
            cmq.call("DeclareQueue", Map.of("queueName", "eu.sales")).join();
            cmq.call("CreateTenant", Map.of("tenantName", "acme", "maxQueues", "1"))
                    .join();

            var login = TestNode.CREDENTIAL.secretId() + ":" + TestNode.CREDENTIAL.secretKey();
            var connection = URI.create("http://127.0.0.1:" + node.port(Port.ADMIN) + "/metrics/private")
                    .toURL()
                    .openConnection();
            connection.setRequestProperty(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
            try (var body = connection.getInputStream()) {
                return new String(body.readAllBytes(), UTF_8);
            }
        }
    }

    /** Registers the certificate metrics separately, because the test node does not use TLS. */
    private static String scrapeCertificateMonitor(Path directory) {
        try (var metrics = new Metrics(Optional::empty)) {
            new CertificateExpiryMonitor("n1", new TlsFiles(directory), InstantSource.system())
                    .bindTo(metrics.registry());
            var acceptor = new TransportConfiguration("", Map.of("sslEnabled", true), "amqps");
            new TlsMonitor("n1", InstantSource.system())
                    .watch(AcceptorTls.of(acceptor).orElseThrow().reloader(), metrics.registry());
            return metrics.scrape();
        }
    }
}
