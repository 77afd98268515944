/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cli.plugin.Senders.Protocol;
import io.quorummq.cli.plugin.Senders.Way;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.PluginListing.PluginEntry;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.NodeMetrics;
import io.quorummq.node.InstanceValidator;
import io.quorummq.plugin.BrokerEvent;
import io.quorummq.plugin.BrokerEvent.Type;
import io.quorummq.testing.LongGroup;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests event listeners, plugins that misbehave, class loaders, the bundled plugins and Artemis plugins on whole nodes. */
@Tag("slow")
final class PluginsTest {
    @TempDir
    Path directory;

    @Test
    void listenerLearnsOfEachCommittedChangeOnce() throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            var log = RecordingPlugin.addTo(cluster.home("n1"), "events");
            cluster.start("n1");
            var api = new Senders(cluster, ShardedCluster.OPERATOR);
            api.call("CreateQueue", Map.of("queueName", "dead"));
            api.call(
                    "CreateQueue",
                    Map.of(
                            "queueName",
                            "work",
                            "deadLetterPolicy",
                            "{\"deadLetterQueue\":\"dead\",\"policy\":0,\"maxReceiveCount\":1}"));
            var delayed = api.call(
                            "SendMessage", Map.of("queueName", "work", "msgBody", "delayed", "delaySeconds", "3000"))
                    .text("msgId");
            String acknowledged;
            try (var connection = cluster.amqp("n1", ShardedCluster.OPERATOR)) {
                var session = connection.createSession(Session.SESSION_TRANSACTED);
                var producer = session.createProducer(session.createQueue("work"));
                producer.send(session.createTextMessage("rolled-back"));
                session.rollback();
                producer.send(session.createTextMessage("expiring"), DeliveryMode.PERSISTENT, 4, 1);
                var message = session.createTextMessage("consumed");
                producer.send(message);
                session.commit();
                acknowledged = message.getJMSMessageID();
                assertThat(session.createConsumer(session.createQueue("work"))
                                .receive(30_000)
                                .getBody(String.class))
                        .isEqualTo("consumed");
                session.commit();
            }
            cluster.node("n1").advanceClock(Duration.ofHours(1));
            api.call("ReceiveMessage", Map.of("queueName", "work", "pollingWaitSeconds", "30"));
            cluster.node("n1").advanceClock(Duration.ofMinutes(1));
            await().until(() -> typesOf(log, "dead").contains(Type.MESSAGE_STORED));
            api.call("DeleteQueue", Map.of("queueName", "work"));
            cluster.stop("n1");

            assertThat(typesOf(log, "work"))
                    .startsWith(Type.QUEUE_CREATED)
                    .endsWith(Type.QUEUE_DELETED)
                    .containsExactlyInAnyOrder(
                            Type.QUEUE_CREATED,
                            Type.MESSAGE_STORED,
                            Type.MESSAGE_STORED,
                            Type.MESSAGE_STORED,
                            Type.MESSAGE_EXPIRED,
                            Type.MESSAGE_ACKNOWLEDGED,
                            Type.MESSAGE_DEAD_LETTERED,
                            Type.QUEUE_DELETED);
            assertThat(log.events)
                    .filteredOn(event -> event.messageId().equals(delayed))
                    .map(BrokerEvent::type)
                    .containsExactly(Type.MESSAGE_STORED, Type.MESSAGE_DEAD_LETTERED);
            assertThat(log.events)
                    .filteredOn(event -> event.producerMessageId().equals(acknowledged))
                    .map(BrokerEvent::type)
                    .containsExactlyInAnyOrder(Type.MESSAGE_STORED, Type.MESSAGE_ACKNOWLEDGED);
            assertThat(log.events).noneMatch(event -> event.queue().startsWith("quorummq."));
            assertThat(log.open).hasValue(0);

            log.events.clear();
            cluster.start("n1");
            api.call("GetQueueAttributes", Map.of("queueName", "dead"));
            cluster.stop("n1");
            assertThat(log.events).isEmpty();
        }
    }

    private static List<Type> typesOf(RecordingPlugin.Log log, String queue) {
        return log.events.stream()
                .filter(event -> event.queue().equals(queue))
                .map(BrokerEvent::type)
                .toList();
    }

    @Test
    @LongGroup.Packages
    void badPluginIsNamedAndHarmsOnlyTheSendsThatItChecks() throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            var log = RecordingPlugin.addTo(cluster.home("n1"), "bad");
            log.blocksOnEvents = true;
            log.failsToOpen = true;
            cluster.start("n1");
            var api = new Senders(cluster, ShardedCluster.OPERATOR);
            api.call("CreateQueue", Map.of("queueName", "here"));
            assertThatThrownBy(() -> api.send(Protocol.CMQ, Way.SINGLE, "early"))
                    .hasMessageContainingAll("6000", "has failed to open", "nothing was done");
            assertThat(cluster.status().warnings())
                    .contains("n1: plugin RecordingPlugin has failed to open for shard 0, which refuses all sends");
            log.failsToOpen = false;
            await().atMost(ShardedCluster.PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> api.send(Protocol.CMQ, Way.SINGLE, "first"));
            var blocked = new FutureExecutor(task -> new Thread(task).start()).call(() -> {
                api.send(Protocol.CORE, Way.SINGLE, "block");
                return true;
            });

            assertThatThrownBy(() -> api.send(Protocol.AMQP, Way.SINGLE, "crash"))
                    .hasMessageContaining("the plugin has failed")
                    .hasMessageNotContaining("secret");
            // This warning ends after a minute, which the sends below can take on a busy machine.
            await().atMost(ShardedCluster.PATIENCE)
                    .until(() -> cluster.status().warnings().toString().contains("has failed"));
            try (var connection = cluster.amqp("n1", ShardedCluster.OPERATOR)) {
                var session = connection.createSession(Session.SESSION_TRANSACTED);
                var producer = session.createProducer(session.createQueue("here"));
                for (var sent = 1; sent <= 10_100; sent++) {
                    producer.send(session.createTextMessage("more"));
                    if (sent % 100 == 0) {
                        session.commit();
                    }
                }
            }

            await().atMost(ShardedCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.status().warnings().toString())
                            .contains("n1: plugin RecordingPlugin has blocked a send", "has missed"));
            var metrics = new NodeMetrics(cluster.metrics("n1").lines().toList());
            assertThat(metrics.sum("quorummq_plugin_slow{plugin=\"RecordingPlugin\"}"))
                    .isEqualTo(1);
            assertThat(metrics.sum("quorummq_plugin_dropped_events_total")).isGreaterThanOrEqualTo(100);
            assertThat(metrics.sum("quorummq_plugin_custom_total{name=\"accepted\""))
                    .isEqualTo(10_101);
            log.release.countDown();
            assertThat(blocked).succeedsWithin(ShardedCluster.PATIENCE);
        }
    }

    @Test
    void pluginInItsOwnFolderHasItsOwnLibrariesAndDifferenceIsReported() throws Exception {
        try (var cluster = new ShardedCluster(directory.resolve("cluster"), 3, 1)) {
            for (var node : List.of("n1", "n2", "n3")) {
                install(cluster.home(node), node.equals("n3") ? "2.0" : "1.0");
                configure(cluster.home(node), "<broker-plugin class-name='example.Stamp'/>");
            }
            cluster.start("n1", "n2", "n3");
            var api = new Senders(cluster, ShardedCluster.OPERATOR);
            api.call("CreateQueue", Map.of("queueName", "here"));

            assertThatThrownBy(() -> api.send(Protocol.CMQ, Way.SINGLE, "any"))
                    .hasMessageContaining("plugin Stamp: own Jackson");
            await().atMost(ShardedCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.status().warnings())
                            .contains("n3: its plugins differ from those of n1, n2; see 'quorummq plugins'"));
            var listing = cluster.commandOn("n2", "plugins");
            assertThat(listing.exitCode()).isEqualTo(1);
            assertThat(listing.output())
                    .containsPattern("n1 +Stamp +policy +1\\.0 +\\w{12}")
                    .containsPattern("n3 +Stamp +policy +2\\.0");

            // A running node keeps the classes that it has loaded.
            FileTrees.delete(cluster.home("n2").lib());
            cluster.command("cluster", "transfer", "n1");
            cluster.command("cluster", "transfer", "n2");
            assertThatThrownBy(() -> api.send(Protocol.CMQ, Way.SINGLE, "any"))
                    .hasMessageContaining("plugin Stamp: own Jackson");

            cluster.stop("n3");
            install(cluster.home("n3"), "1.0");
            cluster.start("n3");
            await().atMost(ShardedCluster.PATIENCE)
                    .until(() -> !cluster.status().warnings().toString().contains("plugins differ"));
            assertThat(cluster.command("plugins", "--json")).contains("\"rejections\":");
        }
    }

    /** Installs a plugin with a class that has the name of one in the broker's Jackson. */
    private void install(InstanceDirectory home, String version) throws IOException {
        var classes = directory.resolve("classes");
        if (!Files.exists(classes)) {
            var plugin = Files.writeString(directory.resolve("Stamp.java"), """
                    package example;
                    public class Stamp implements io.quorummq.plugin.MessagePolicy {
                        public void check(io.quorummq.plugin.IncomingMessage message) throws Exception {
                            throw new io.quorummq.plugin.MessageRejectedException(com.fasterxml.jackson.core.Version.name());
                        }
                    }""");
            var library = Files.writeString(directory.resolve("Version.java"), """
                    package com.fasterxml.jackson.core;
                    public class Version { public static String name() { return "own Jackson"; } }""");
            assertThat(ToolProvider.getSystemJavaCompiler()
                            .run(
                                    null,
                                    null,
                                    null,
                                    "-proc:none",
                                    "-d",
                                    classes.toString(),
                                    plugin.toString(),
                                    library.toString()))
                    .isZero();
        }
        var folder = Files.createDirectories(home.lib().resolve("stamp"));
        for (var name : List.of("example/Stamp.class", "com/fasterxml/jackson/core/Version.class")) {
            try (var jar = new JarOutputStream(Files.newOutputStream(folder.resolve(name.substring(0, 3) + ".jar")))) {
                write(jar, name, Files.readAllBytes(classes.resolve(name)));
                write(jar, "META-INF/maven/example/stamp/pom.properties", ("version=" + version).getBytes(UTF_8));
            }
        }
    }

    private static void write(JarOutputStream jar, String name, byte[] content) throws IOException {
        var entry = new JarEntry(name);
        entry.setTime(0);
        jar.putNextEntry(entry);
        jar.write(content);
    }

    private static void configure(InstanceDirectory home, String elements) throws IOException {
        new BrokerXmlEditor(home.directory()).replace("</broker-plugins>", Matcher.quoteReplacement(elements) + "$0");
    }

    @Test
    void bundledPluginsWorkAsTheManualSays() throws Exception {
        var manual = Files.readString(Path.of("../docs/features/plugins.md"));
        var section = manual.substring(manual.indexOf("## Bundled plugins"), manual.indexOf("## Writing a plugin"));
        var blocks = Pattern.compile("(?s)```(xml|json)\n(.*?)```")
                .matcher(section)
                .results()
                .map(block -> block.group(2))
                .toList();
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            var home = cluster.home("n1");
            configure(home, blocks.get(0) + blocks.get(2));
            assertThat(new InstanceValidator(home).errors())
                    .singleElement()
                    .asString()
                    .contains("broker.xml line", "order.json", "no such file");
            Files.writeString(home.etc().resolve("order.json"), blocks.get(1));
            assertThat(new InstanceValidator(home).report().toString()).doesNotContain("JsonSchemaPolicy");
            assertThat(BrokerConfiguration.read(home.brokerXml(), home.directory())
                            .artemis()
                            .getBrokerPlugins())
                    .as("the plugins that would turn off deferred queue loading")
                    .isEmpty();
            cluster.start("n1");
            var api = new Senders(cluster, ShardedCluster.OPERATOR);
            api.call("CreateQueue", Map.of("queueName", "orders"));

            assertThatThrownBy(() -> api.call(
                            "SendMessage", Map.of("queueName", "orders", "msgBody", "{\"id\": 7, \"quantity\": 0}")))
                    .hasMessageContaining(
                            "rejected by plugin JsonSchemaPolicy: /quantity: must have a minimum value of 1");
            var id = api.call("SendMessage", Map.of("queueName", "orders", "msgBody", "{\"id\": 7, \"quantity\": 1}"))
                    .text("msgId");

            assertThat(cluster.command("plugins").lines().skip(1)).allMatch(row -> row.split(" +", -1).length >= 11);
            assertThat(cluster.command("plugins", "--rules")).containsPattern("JsonSchemaPolicy +orders +2");
            assertThat(cluster.metrics("n1"))
                    .contains("quorummq_plugin_rule_calls_total{plugin=\"JsonSchemaPolicy\",rule=\"orders\"} 2");
            await().untilAsserted(
                            () -> assertThat(Files.readAllLines(home.directory().resolve("log/events-0.jsonl")))
                                    .filteredOn(line -> line.contains("MESSAGE_STORED"))
                                    .singleElement()
                                    .asString()
                                    .contains("\"queue\":\"orders\",\"messageId\":\"" + id + "\""));
        }
    }

    @Test
    void pluginOfAnOlderNodeHasNoRules() {
        var entry = JsonCodec.parse("""
                {"name": "A", "className": "A", "type": "policy", "version": "", "checksum": "", "settingsChecksum": "",
                 "calls": 0, "rejections": 0, "errors": 0, "droppedEvents": 0, "seconds": 0}""", PluginEntry.class);

        assertThat(entry.rules()).isEmpty();
    }

    @Test
    void checkPrintsRepeatedKeysAndTheWarningsOfAPlugin() throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            var home = cluster.home("n1");
            Files.writeString(home.etc().resolve("order.json"), "{\"requried\": []}");
            configure(
                    home,
                    "<broker-plugin class-name='io.quorummq.plugins.JsonSchemaPolicy'>"
                            + "<property key='orders' value='etc/order.json'/>".repeat(2) + "</broker-plugin>");

            var check = new InstanceValidator(home);

            assertThat(check.report().toString())
                    .contains("the key 'orders' is repeated", "order.json line 1: the keyword \"requried\"");
            assertThat(check.errors()).isEmpty();
        }
    }

    @Test
    void rejectionByArtemisPluginReachesHttpCallersAsTheirError() throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            configure(
                    cluster.home("n1"), "<broker-plugin class-name='" + RejectingArtemisPlugin.class.getName() + "'/>");
            cluster.start("n1");
            var api = new Senders(cluster, ShardedCluster.OPERATOR);
            api.call("CreateQueue", Map.of("queueName", "here"));
            api.call("CreateQueue", Map.of("queueName", "half-messages", "transaction", "1"));
            api.call("CreateTopic", Map.of("topicName", Senders.TOPIC));
            api.call(
                    "Subscribe",
                    Map.of(
                            "topicName",
                            Senders.TOPIC,
                            "subscriptionName",
                            "all",
                            "protocol",
                            "queue",
                            "endpoint",
                            "here",
                            "notifyContentFormat",
                            "SIMPLIFIED"));

            for (var protocol : List.of(Protocol.REST, Protocol.CMQ, Protocol.CONSOLE)) {
                for (var way : Stream.of(Way.SINGLE, Way.BATCHED, Way.HALF, Way.PUBLISHED)
                        .filter(one -> one.isOfferedBy(protocol))
                        .toList()) {
                    assertThatThrownBy(() -> api.send(protocol, way, "any"), "%s %s", protocol, way)
                            .isNotInstanceOf(AssertionError.class)
                            .hasMessageContaining(
                                    "rejected by plugin RejectingArtemisPlugin: the property schema is missing");
                }
            }
            assertThat(api.call("GetQueueAttributes", Map.of("queueName", "here"))
                            .number("activeMsgNum"))
                    .isZero();
            assertThat(cluster.command("plugins")).containsPattern("RejectingArtemisPlugin +artemis");
        }
    }
}
