/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.cluster.ConfigCommand;
import io.quorummq.cluster.PeerConnector;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.ConfigApplyRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.control.protocol.ConfigHistory;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.artemis.configuration.BrokerDocument;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code config} commands on one node with two shards. The tests share the node and build on each other. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConfigCommandTest {
    private static final String PERMISSIONS = """
            <security-settings>
              <security-setting match="*.open">
                <permission type="send" roles="app"/>
                <permission type="createAddress" roles="app"/>
                <permission type="createDurableQueue" roles="app"/>
              </security-setting>
            </security-settings>
            """;

    private Path directory;
    private ShardedCluster cluster;
    private String original;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        cluster = ShardedCluster.started(directory.resolve("cluster"), 1, 2);
        cluster.command("tenant", "create", "acme", "--shard=1");
        original = Files.readString(cluster.home("n1").brokerXml());
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private String file(UnaryOperator<String> edit) throws IOException {
        return Files.writeString(directory.resolve("next.xml"), edit.apply(original))
                .toString();
    }

    private static String withQueue(String xml, String name) {
        return xml.replace(
                "<addresses>",
                "<addresses><address name='%s'><anycast><queue name='%<s'/></anycast></address>".formatted(name));
    }

    private static String withAttempts(String xml, Object attempts) {
        return xml.replace("<max-delivery-attempts>10<", "<max-delivery-attempts>" + attempts + "<");
    }

    private ConfigHistory history() {
        return JsonCodec.parse(cluster.command("config", "history", "--json"), ConfigHistory.class);
    }

    @Test
    @Order(1)
    void statusNamesTheChangesThatWaitForARestart() throws IOException {
        assertThat(cluster.command("config", "diff")).isEqualToIgnoringNewLines("No changes");
        var brokerXml = new BrokerXmlEditor(cluster.home("n1").directory());

        brokerXml.replace("<disk-scan-period>500", "<disk-scan-period>600");
        brokerXml.replace("<max-delivery-attempts>10", "<max-delivery-attempts>9");

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.status().warnings())
                        .anyMatch(line -> line.matches("n1: .* disk-scan-period .* wait for a restart of this node"))
                        .anyMatch(
                                line -> line.matches("n1: .* address-settings .* wait for 'quorummq config apply'.*")));
        assertThat(cluster.command("config", "diff"))
                .contains("+ max-delivery-attempts: 9", "warning: the changes to disk-scan-period are not applied");
        Files.writeString(cluster.home("n1").brokerXml(), original);
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(cluster.status().warnings()).noneMatch(line -> line.contains("wait for")));
    }

    @Test
    @Order(2)
    void invalidFileChangesNothing() throws IOException {
        var file = file(xml -> withQueue(withAttempts(xml, "many"), "never"));
        var line = original.substring(0, original.indexOf("<max-delivery-attempts>"))
                .lines()
                .count();

        var result = cluster.commandOn("n1", "config", "apply", file);

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).contains(file + " line " + line + ": ", "many");
        assertThat(history().revisions()).isEmpty();
        assertThat(cluster.command("queue", "list")).doesNotContain("never");
    }

    @Test
    @Order(2)
    void partialFileAndPaddedMatchGetWarnings() throws IOException {
        var partial = file(xml -> "<configuration xmlns='urn:activemq'><core xmlns='urn:activemq:core'>"
                + PERMISSIONS.replace("*.open", "billing ") + "</core></configuration>");

        assertThat(cluster.command("config", "diff", partial))
                .contains(
                        "warning: the file removes all entries of <address-settings>",
                        "match 'billing ' begins or ends with a space");
    }

    @Test
    @Order(2)
    void applyAsksBeforeItEmptiesASection() throws IOException {
        var emptied = file(xml -> xml.replaceFirst("(?s)<address-settings>.*</address-settings>", ""));
        var asked = new ArrayList<String>();
        var command = RootCommand.commandLine(new ConfigCommand(new PeerConnector(), question -> {
            asked.add(question);
            return Optional.of(false);
        }));

        var exitCode = command.setOut(new PrintWriter(Writer.nullWriter()))
                .setErr(new PrintWriter(Writer.nullWriter()))
                .execute(
                        "config",
                        "apply",
                        emptied,
                        "--home=" + cluster.home("n1").directory());

        assertThat(asked).containsExactly("Remove these settings?");
        assertThat(exitCode).isNotZero();
        assertThat(history().revisions()).isEmpty();
    }

    @Test
    @Order(2)
    void errorShowsNoValueOfAPlaceholderAndDeepNestingIsRejected() throws IOException {
        var filtered = file(xml -> withQueue(xml, "secret")
                .replace("<queue name='secret'/>", "<queue name='secret'><filter string='(${java.home}'/></queue>"));
        assertThat(cluster.commandOn("n1", "config", "diff", filtered).output())
                .contains("filter '(${java.home}' is invalid")
                .doesNotContain(System.getProperty("java.home"));

        var nested =
                file(xml -> xml.replace("<addresses>", "<a>".repeat(20_000) + "</a>".repeat(20_000) + "<addresses>"));
        assertThat(cluster.commandOn("n1", "config", "diff", nested).output()).contains("maxElementDepth");
    }

    @Test
    @Order(3)
    void messagesAreDeletedOnlyAfterConfirmation() throws IOException {
        assertThat(cluster.command("config", "apply", file(xml -> withQueue(xml, "acme.orders"))))
                .contains("+ address acme.orders", "Applied revision 1");
        cluster.command("send", "orders", "precious", "--tenant=acme");
        var deleting = file(xml -> xml.replace(
                "<redelivery-delay>", "<config-delete-queues>FORCE</config-delete-queues><redelivery-delay>"));

        var unconfirmed = cluster.commandOn("n1", "config", "apply", deleting);

        assertThat(unconfirmed.exitCode()).isEqualTo(1);
        assertThat(unconfirmed.output()).contains("destructive: queue acme.orders is deleted", "add --yes");
        assertThatThrownBy(() -> applyDirectly(deleting, 1)).hasMessageContaining("needs confirmation");
        assertThat(cluster.command("queue", "list", "--tenant=acme")).contains("orders");

        cluster.command("config", "apply", deleting, "--yes");
        assertThat(cluster.command("queue", "list", "--tenant=acme")).doesNotContain("orders");

        assertThat(cluster.command("config", "rollback")).contains("Applied revision 3");
        assertThat(cluster.command("queue", "list", "--tenant=acme")).contains("orders");
        assertThat(history().revisions().get(0).summary()).startsWith("rollback to 1: ");
    }

    /** Sends the request of {@code config apply} as if the given revision had just been compared. */
    private ConfigReport applyDirectly(String file, long compared) {
        var home = cluster.home("n1");
        var settings = BrokerDocument.read(Path.of(file), home.directory()).text();
        var request =
                Call.of(AdminCommands.CONFIG_APPLY, new ConfigApplyRequest(settings, "n1", compared, false, null));
        try (var session = new PeerConnector().open(home)) {
            return session.client().call(request);
        }
    }

    @Test
    @Order(4)
    void applyThatComparedWithAnOutdatedRevisionIsRejected() throws IOException {
        assertThat(applyDirectly(file(xml -> withAttempts(xml, 4)), 3).revision())
                .isEqualTo(4);

        assertThatThrownBy(() -> applyDirectly(file(xml -> withAttempts(xml, 5)), 3))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("has applied revision 4 in the meantime");
        assertThat(cluster.command("config", "show")).contains("<max-delivery-attempts>4<");
    }

    @Test
    @Order(5)
    void applyWithoutATerminalNeedsYesToEmptyASection() throws IOException {
        var emptied = file(xml -> xml.replaceFirst("(?s)<address-settings>.*</address-settings>", ""));

        var unconfirmed = cluster.commandOn("n1", "config", "apply", emptied);

        assertThat(unconfirmed.exitCode()).isOne();
        assertThat(unconfirmed.output()).contains("nothing was changed", "add --yes");
        assertThat(cluster.command("config", "apply", emptied, "--yes"))
                .contains("warning: the file removes all entries of <address-settings>", "Applied revision");

        cluster.command("config", "rollback", "--yes");
    }

    @Test
    @Order(5)
    void historyKeepsTwentyRevisions() throws IOException {
        for (var revision = 5; revision <= 21; revision++) {
            var attempts = revision;
            applyDirectly(file(xml -> withAttempts(xml, attempts)), revision - 1);
        }

        assertThat(history().revisions()).hasSize(20);
        assertThat(cluster.commandOn("n1", "config", "rollback", "1").output())
                .contains("there is no revision 1; allowed: 2 to 21");
        assertThat(cluster.command("config", "show", "7")).contains("<max-delivery-attempts>7<");
    }

    @Test
    @Order(6)
    void permissionsHoldOnShardsThatAreSplitOffAndInARestoredCluster() throws Exception {
        cluster.command("config", "apply", file(xml -> xml.replace("<addresses>", PERMISSIONS + "<addresses>")));
        cluster.command("tenant", "create", "beta", "--shard=1");
        cluster.command(
                "credential", "add", "AKIDbeta", "--secret-key=keyOfTheTestUser", "--tenant=beta", "--role=app");
        assertOnlyOpenQueueAccepts(cluster);

        cluster.command("shard", "split", "--tenant=beta");
        cluster.leaderOf(2);
        assertOnlyOpenQueueAccepts(cluster);

        var backup = directory.resolve("backup").toString();
        cluster.command("backup", backup);
        try (var restored = new ShardedCluster(directory.resolve("restored"), 1, 1)) {
            var outcome = restored.commandOn("n1", "restore", backup);
            assertThat(outcome.exitCode()).as(outcome.output()).isZero();
            restored.start("n1");
            assertOnlyOpenQueueAccepts(restored);
            assertThat(restored.command("config", "history")).contains("+ security-setting *.open");
            assertOnlyAnEditedFileIsReportedAsIgnored(restored);
        }
    }

    private static void assertOnlyAnEditedFileIsReportedAsIgnored(ShardedCluster restored) throws IOException {
        var file = restored.home("n1").brokerXml();
        var editor = new BrokerXmlEditor(restored.home("n1").directory());
        var created = Files.getLastModifiedTime(file);

        // The warning about this backdated change shows that the node has examined the file.
        editor.replace("<disk-scan-period>500", "<disk-scan-period>600");
        Files.setLastModifiedTime(file, created);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(restored.status().warnings())
                        .anyMatch(line -> line.contains("wait for a restart"))
                        .noneMatch(line -> line.contains("have no effect")));
        assertThat(restored.command("config", "diff")).contains("broker.xml is older than revision");

        editor.replace("<max-delivery-attempts>10", "<max-delivery-attempts>9");
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(restored.status().warnings()).anyMatch(line -> line.contains("have no effect")));
    }

    @Test
    @Order(7)
    void nodeDoesNotServeUntilAMissingPlaceholderIsRestored() throws Exception {
        var property = "quorummq.test.open.match";
        var permissions = PERMISSIONS.replace("*.open", "${" + property + "}");
        try {
            System.setProperty(property, "*.open");
            cluster.command("config", "apply", file(xml -> xml.replace("<addresses>", permissions + "<addresses>")));
            var revision = history().revisions().get(0).number();
            cluster.stop("n1");
            System.clearProperty(property);

            assertThatThrownBy(() -> cluster.start("n1"))
                    .hasMessageContainingAll(
                            "cannot use configuration revision " + revision,
                            "placeholder ${" + property + "} has no value",
                            "restart this node");

            System.setProperty(property, "*.open");
            cluster.start("n1");
            cluster.leaderOf(2);
            assertOnlyOpenQueueAccepts(cluster);
        } finally {
            System.clearProperty(property);
        }
    }

    private static void assertOnlyOpenQueueAccepts(ShardedCluster where) throws JMSException {
        try (var connection = where.amqp("n1", new Credential("AKIDbeta", "keyOfTheTestUser"))) {
            var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            session.createProducer(session.createQueue("beta.open")).send(session.createTextMessage("allowed"));
            assertThatThrownBy(() -> session.createProducer(session.createQueue("beta.DLQ"))
                            .send(session.createTextMessage("denied")))
                    .isInstanceOf(JMSSecurityException.class);
        }
    }
}
