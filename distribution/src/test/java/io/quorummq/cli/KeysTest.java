/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.ClientLogin;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.Port;
import io.quorummq.core.credential.HashedKey;
import io.quorummq.core.credential.KeyVerifier;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.queues.TestNode;
import io.quorummq.testing.OtherUserProxy;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how keys are set and stored, on a node whose administrator cannot sign and has rotated its key. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KeysTest {
    private static final String FIRST = "firstKeyOfTheUser";
    private static final String SECOND = "secondKeyOfTheUser";
    private static final String THIRD = "thirdKeyOfTheUser";

    private final HttpClient http = HttpClient.newHttpClient();
    private TestNode node;
    private CliRunner shell;
    private String url;

    /** The ways to set a key. */
    enum Way {
        COMMAND,
        REST,
        IMPORT
    }

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = new TestNode(directory, xml -> xml);
        shell = new CliRunner(node);
        url = "http://127.0.0.1:" + node.port(Port.CMQ);
        shell.out("credential add admin --role=quorummq-admin");
        Files.writeString(node.home().commandUser(), "admin");
        shell.out("credential remove " + TestNode.CREDENTIAL.secretId());
        shell.out("credential set admin --new-key");
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void commandsSendNoKeyToAnotherLocalUser() throws Exception {
        var home = node.home();
        var cmqEndpoint = Files.readString(home.cmqEndpoint());
        try (var proxy = new OtherUserProxy(node.port(Port.CMQ))) {
            var other = "http://127.0.0.1:" + proxy.port();
            Files.writeString(home.cmqEndpoint(), other);

            for (var words : List.of("queue list", "credential list --endpoint=" + other)) {
                assertThat(shell.runExpecting(1, words).err()).contains("user " + OtherUserProxy.STRANGER);
            }
        } finally {
            Files.writeString(home.cmqEndpoint(), cmqEndpoint);
        }
    }

    @Test
    void commandsWorkWithoutAnyReadableKey() throws Exception {
        shell.out("queue create local");
        shell.out("send local hello");

        assertThat(shell.out("receive local --delete")).contains("hello");
        assertThat(shell.out("credential list --endpoint " + url)).contains("admin");
        assertThat(logsIn("nobody", Files.readString(node.home().commandKey()).strip()))
                .isFalse();
    }

    @Test
    void keyThatNeverSignsIsInNoFileOrExport() throws Exception {
        var key = "keyThatIsStoredNowhere";
        shell.out("credential add hidden --send=a --secret-key=" + key);
        var export = node.home().directory().resolve("export.json");
        shell.out("definitions export --secrets", export.toString());

        // The running node may delete a file during the search.
        assertThat(await().ignoreExceptions().until(() -> filesWith(key), any -> true))
                .isEmpty();
        assertThat(logsIn("hidden", key)).isTrue();
        var verifier = shell.out("credential list --keys").replaceAll("(?s).*hidden (\\S+).*", "$1");
        assertThat(KeyVerifier.of(verifier)).isPresent();
        assertThat(logsIn("hidden", verifier)).isFalse();
        var scram = "amqp://127.0.0.1:" + node.port(Port.AMQP) + "?amqp.saslMechanisms=SCRAM-SHA-256";
        new JmsConnectionFactory(scram).createContext("hidden", key).close();
    }

    @ParameterizedTest
    @EnumSource
    void newKeyReplacesAllOthersUnlessTheyAreToOverlap(Way way) throws Exception {
        for (var user : List.of("rotated-" + way, "AKIDrotated-" + way)) {
            shell.out("credential add " + user + " --send=a --secret-key=" + FIRST);

            assertThat(setKey(way, user, SECOND, false).exitCode()).isZero();
            assertThat(List.of(logsIn(user, FIRST), logsIn(user, SECOND))).containsExactly(false, true);

            assertThat(setKey(way, user, THIRD, true).exitCode()).isZero();
            assertThat(List.of(logsIn(user, SECOND), logsIn(user, THIRD))).containsExactly(true, true);

            assertThat(setKey(way, user, FIRST, false).exitCode()).isZero();
            assertThat(List.of(logsIn(user, FIRST), logsIn(user, SECOND), logsIn(user, THIRD)))
                    .containsExactly(true, false, false);
        }
    }

    @Test
    void shortKeyIsRejectedWhereverItEnters() throws Exception {
        var key = "fifteen-letters";
        shell.out("credential add long --send=a --secret-key=" + FIRST);
        var file = shell.withInput(
                "{\"format\":1,\"users\":[{\"secretId\":\"short\",\"roles\":[],\"secretKey\":\"" + key + "\"}]}");

        assertThat(List.of(
                        shell.run("credential add short --send=a --secret-key=" + key),
                        file.run("definitions import -"),
                        setKey(Way.COMMAND, "long", key, false),
                        setKey(Way.IMPORT, "long", key, false)))
                .allSatisfy(result -> assertThat(result.err()).contains("16").doesNotContain(key));
        var commandKey = Files.readString(node.home().commandKey()).strip();
        for (var request : List.of("PUT users/short", "PATCH users/long")) {
            var response = call("admin", commandKey, request, "{\"roles\":[],\"secretKey\":\"" + key + "\"}");
            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body()).contains("too short");
        }
        var environment = Map.of("QUORUMMQ_SECRET_ID", "admin", "QUORUMMQ_SECRET_KEY", key);
        assertThatThrownBy(new InitialCredentialProvider(environment, new SecureRandom())::get)
                .hasMessageContaining("too short");

        file.out("definitions import - --allow-short-keys");
        assertThat(logsIn("short", key)).isTrue();
    }

    @Test
    void userNamedAkidWithAHashedPasswordCanUseTheCommands() {
        var random = new SecureRandom();
        shell.out("queue create moved");
        shell.out("credential add AKIDmoved --send=moved --secret-key=" + HashedKey.hashPassword(FIRST, random));

        try (var right = CmqClient.forCommands(URI.create(url), new ClientLogin("AKIDmoved", FIRST), node, random);
                var wrong =
                        CmqClient.forCommands(URI.create(url), new ClientLogin("AKIDmoved", SECOND), node, random)) {
            assertThat(right.sendMessage("moved", "hello", Duration.ZERO)).isCompleted();
            assertThat(wrong.sendMessage("moved", "hello", Duration.ZERO)).isCompletedExceptionally();
        }
        shell.out("credential remove AKIDmoved");
    }

    private List<Path> filesWith(String text) throws IOException {
        var found = new ArrayList<Path>();
        try (var files = Files.walk(node.home().directory())) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    private NodeCommandResult setKey(Way way, String user, String key, boolean overlaps) {
        var overlap = overlaps ? " --overlap" : "";
        var command = "credential set " + user + " --secret-key=" + key + overlap;
        return switch (way) {
            case COMMAND -> shell.run(command);
            case REST -> shell.run(command + " --endpoint " + url);
            case IMPORT ->
                shell.withInput("{\"format\":1,\"users\":[{\"secretId\":\"%s\",\"secretKey\":\"%s\"}]}"
                                .formatted(user, key))
                        .run("definitions import -" + overlap);
        };
    }

    private boolean logsIn(String user, String key) throws Exception {
        return call(user, key, "GET queues", "").statusCode() == 200;
    }

    private HttpResponse<String> call(String user, String key, String request, String json) throws Exception {
        var words = request.split(" ", 2);
        return http.send(
                HttpRequest.newBuilder(URI.create(url + "/api/v1/" + words[1]))
                        .header("Authorization", new ClientLogin(user, key).authorization())
                        .header("Content-Type", "application/json")
                        .method(words[0], HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
