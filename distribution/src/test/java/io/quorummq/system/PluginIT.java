/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.localcluster.BrokerXmlEditor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the manual's instructions for plugins: its example is compiled, placed in the instance's lib/ directory, and
 * configured in {@code broker.xml}.
 */
class PluginIT {
    private static final Path MANUAL = Path.of("..", "docs", "features", "artemis-plugins.md");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w+)\\n(.*?)^```$");

    @TempDir
    Path directory;

    @Test
    void manualExampleWorksForAllProtocols() throws Exception {
        try (var node = SingleNodeCluster.in(directory)) {
            addJar(node.home());
            var elements = blocks("xml");
            node.configure("</broker-plugins>", elements.get(0) + "</broker-plugins>");
            node.configure("<addresses>", elements.get(1) + """
                    <addresses>
                      <address name="orders-copy"><anycast><queue name="orders-copy"/></anycast></address>
                    """);
            Files.writeString(
                    node.home().resolve("etc/log4j2.properties"),
                    blocks("properties").get(0),
                    StandardOpenOption.APPEND);
            assertThat(DistributionLauncher.assembled(directory)
                            .run("check", node.home().toString())
                            .out())
                    .contains("No errors");
            node.start();
            try (var cmq = node.cmq()) {
                cmq.createQueue("orders", Map.of()).get(10, TimeUnit.SECONDS);
                cmq.sendMessage("orders", "by CMQ", Duration.ZERO).get(10, TimeUnit.SECONDS);
            }
            try (var jms = node.core();
                    var session = jms.createSession();
                    var producer = session.createProducer(session.createQueue("orders"));
                    var copies = session.createConsumer(session.createQueue("orders-copy"))) {
                producer.send(session.createTextMessage("by JMS"));

                for (var sent : List.of("by CMQ", "by JMS")) {
                    var copy = copies.receive(10_000);
                    assertThat(copy.getBody(String.class)).isEqualTo(sent);
                    assertThat(copy.getStringProperty("copy")).isEqualTo("yes");
                }
                session.createConsumer(session.createQueue("orders")).receive(10_000);
            }

            await().atMost(Duration.ofSeconds(10))
                    .untilAsserted(() -> assertThat(node.output())
                            .containsPattern(
                                    "(?s)orders got message.*orders got message.*orders gave up message \\d+: NORMAL")
                            .doesNotContain("orders-copy got"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "com.example.NoSuchPlugin, com.example.NoSuchPlugin",
        "java.lang.String, java.lang.String",
        "com.example.AuditPlugin, property queues is missing"
    })
    void unloadablePluginFailsStartupWithOneLineNamingIt(String plugin, String named) throws Exception {
        var home = directory.resolve("home");
        assertThat(DistributionLauncher.assembled(directory)
                        .run("create", home.toString())
                        .exitCode())
                .isZero();
        addJar(home);
        new BrokerXmlEditor(home)
                .replace("</broker-plugins>", "<broker-plugin class-name=\"" + plugin + "\"/></broker-plugins>");
        var words = new ArrayList<>(List.of("run", "--home", home.toString()));
        words.addAll(DistributionLauncher.freePorts());

        var outcome = DistributionLauncher.assembled(directory).run(words.toArray(String[]::new));

        assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(2);
        assertThat(outcome.err().lines()).singleElement().asString().contains(plugin, named);
    }

    private static List<String> blocks(String language) throws IOException {
        return BLOCK.matcher(Files.readString(MANUAL, UTF_8))
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    private void addJar(Path home) throws IOException {
        PluginJar.write(home.resolve("lib/example/example.jar"), blocks("java"), directory);
    }
}
