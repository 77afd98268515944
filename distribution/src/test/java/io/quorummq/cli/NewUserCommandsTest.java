/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.queue.QueueCommand;
import io.quorummq.cli.queue.ReceiveCommand;
import io.quorummq.cli.queue.SendCommand;
import io.quorummq.cmqclient.ClientLogin;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.model.RestClient;
import io.quorummq.queues.TestNode;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that CMQ's rules and words do not reach users of the commands and the REST API, against a real node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class NewUserCommandsTest {
    private TestNode node;
    private CliRunner shell;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = new TestNode(directory, xml -> xml);
        shell = new CliRunner(node);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void userWithAnyNameHasExactlyItsPermissions() {
        shell.out("queue create orders");
        shell.out("credential add orders-app --secret-key=keyOfTheTestUser --send=orders");

        assertThat(runAs("orders-app", "keyOfTheTestUser", "send orders hello").exitCode())
                .isZero();
        assertThat(runAs("orders-app", "keyOfTheTestUser", "queue delete orders")
                        .err())
                .contains("deleteDurableQueue");
        assertThat(runAs("orders-app", "wrong", "receive orders --follow").err())
                .contains("the user name or the key is wrong");
        assertThat(shell.out("receive orders --delete")).isEqualTo("hello");
        try (var sdk = node.cmq(new Credential("orders-app", "keyOfTheTestUser"))) {
            assertThatThrownBy(() -> sdk.listQueue("", 0, 1).join()).hasMessageContaining("10450");
        }
    }

    @Test
    void passwordLoginCannotActAsAnotherUser() throws Exception {
        shell.out("credential add reader --secret-key=keyOfTheTestUser --consume=read");
        var request = HttpRequest.newBuilder(endpoint().resolve("/commands"))
                .POST(HttpRequest.BodyPublishers.ofString(
                        "Action=CreateQueue&queueName=stolen&SecretId=" + TestNode.CREDENTIAL.secretId()));

        assertThat(HttpClient.newHttpClient()
                        .send(request.build(), BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(401);
        request.header("Authorization", new ClientLogin("reader", "keyOfTheTestUser").authorization());
        assertThat(HttpClient.newHttpClient()
                        .send(request.build(), BodyHandlers.ofString())
                        .body())
                .contains("createDurableQueue");
    }

    @ParameterizedTest
    @ValueSource(strings = {"clear", "delete"})
    void terminalIsAskedBeforeMessagesAreDeleted(String verb) {
        var command = "queue " + verb + " " + verb;
        shell.out("queue create " + verb);
        shell.out("send " + verb + " precious");

        assertThat(shell.atTerminal(false).runExpecting(1, command).err()).contains("nothing was deleted");
        assertThat(shell.out("queue browse " + verb)).contains("precious");
        shell.atTerminal(false).out(command + " --yes");
        assertThat(shell.run("queue browse " + verb).out()).doesNotContain("precious");
    }

    @Test
    void terminalIsAskedBeforeASubscriptionIsDeleted() {
        shell.out("queue create inbox");
        shell.out("topic create news");
        shell.out("subscription create news all inbox");

        shell.atTerminal(false).runExpecting(1, "subscription delete news all");
        assertThat(shell.out("subscription list news")).contains("inbox");
        shell.atTerminal(true).out("subscription delete news all");
        assertThat(shell.out("subscription list news")).isEmpty();
    }

    @Test
    void showUsesPlainNamesAndUnitsOnlyOnATerminal() {
        shell.out("queue create grave");
        shell.out(
                "queue create shown maxMessageBytes=1500 retentionSeconds=365d deadLetterPolicy.queue=grave deadLetterPolicy.maxAgeSeconds=2d");
        shell.out("send shown one");

        assertThat(shell.atTerminal(true).out("queue show shown"))
                .containsPattern("visible messages +1\n")
                .containsPattern("retentionSeconds +365d\n")
                .containsPattern("maxMessageBytes +1500B\n")
                .containsPattern("deadLetterPolicy +at the age of 2d\n")
                .doesNotContain("Msg", "Uin", "qps");
        assertThat(shell.out("queue show shown"))
                .containsPattern("msgRetentionSeconds +31536000\n")
                .contains("createUin");
    }

    @Test
    void smallCapacityFromRestBindsEveryProtocol() throws Exception {
        var rest = new RestClient(endpoint(), TestNode.CREDENTIAL);
        rest.call("PUT", "/queues/small", Map.of("maxMessages", 2, "retentionSeconds", 31_536_000));

        try (var jms = shell.jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            jms.createProducer().send(jms.createQueue("small"), "one");
            shell.out("send small two");
            assertThatThrownBy(() -> jms.createProducer().send(jms.createQueue("small"), "three"))
                    .hasMessageContaining("at most 2");
        }
        assertThat(shell.runExpecting(1, "send small three").err()).contains("at most 2");
        assertThat(rest.count("/queues/small")).isEqualTo(2);
        assertThat(shell.runExpecting(1, "queue set small maxMessages=0").err()).contains("1 to 1000000000");
        assertThat(shell.runExpecting(1, "queue set small retentionSeconds=36500d")
                        .err())
                .contains("30 to 315360000");
    }

    @Test
    void cmqClientKeepsCmqRangesButMayWriteBackWhatItRead() {
        shell.out("queue create archive maxMessages=1000 retentionSeconds=365d");

        try (var sdk = node.cmq()) {
            sdk.setQueueAttributes(
                            "archive",
                            Map.of(
                                    "maxMsgHeapNum",
                                    "1000",
                                    "msgRetentionSeconds",
                                    "31536000",
                                    "visibilityTimeout",
                                    "9"))
                    .join();
            assertThatThrownBy(() -> sdk.setQueueAttributes("archive", Map.of("maxMsgHeapNum", "1001"))
                            .join())
                    .hasMessageContaining("1000000 to 1000000000");
        }
    }

    @Test
    void definitionsCarryValuesOutsideCmqRanges() {
        shell.out("queue create exported maxMessages=7 retentionSeconds=400d");
        var definitions = shell.out("definitions export --no-users");
        shell.out("queue delete exported");

        shell.withInput(definitions).out("definitions import -");

        assertThat(shell.atTerminal(true).out("queue show exported"))
                .containsPattern("maxMessages +7\n")
                .contains("400d");
    }

    @Test
    void browserIsToldWhatThePortServes() throws Exception {
        var request = HttpRequest.newBuilder(endpoint().resolve("/"));

        assertThat(HttpClient.newHttpClient()
                        .send(request.build(), BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(400);
        assertThat(HttpClient.newHttpClient()
                        .send(request.header("Accept", "text/html").build(), BodyHandlers.ofString())
                        .body())
                .contains("/console/");
    }

    private URI endpoint() {
        return node.cmqEndpoints().get(0);
    }

    /** Also names the node without a scheme. */
    private NodeCommandResult runAs(String user, String key, String words) {
        var commands = new CmqCommandSupport(
                Map.of("QUORUMMQ_SECRET_ID", user, "QUORUMMQ_SECRET_KEY", key), Path.of(""), node, new Random());
        var command = switch (words.split(" ", 2)[0]) {
            case "send" -> new SendCommand(commands, InputStream.nullInputStream());
            case "receive" -> new ReceiveCommand(commands, System.out);
            default -> new QueueCommand(commands);
        };
        var out = new StringWriter();
        var err = new StringWriter();
        var code = RootCommand.commandLine(command)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute((words + " --endpoint 127.0.0.1:" + node.port(Port.CMQ)).split(" "));
        return new NodeCommandResult(code, out.toString(), err.toString());
    }
}
