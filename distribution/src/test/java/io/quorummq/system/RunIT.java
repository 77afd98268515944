/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.rest.json.JsonValues;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the user-visible behavior of a node started with {@code quorummq run}. All tests share one node. */
@Tag("smoke")
final class RunIT {
    private static final int AUTHENTICATION = 4100;
    private static Path directory;
    private static Path home;
    private static DistributionLauncher launcher;
    private static RunningNode node;

    @BeforeAll
    static void startNode(@TempDir Path temporary) throws Exception {
        directory = temporary;
        home = directory.resolve("home");
        launcher = DistributionLauncher.assembled(directory);
        node = RunningNode.start(launcher, directory, "--home", home.toString());
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @Test
    void launcherProcessIdIsNodeProcessId() {
        assertThat(node.findInOutput("\\(process (\\d+)\\)")).isEqualTo(Long.toString(node.pid()));
    }

    @Test
    void redirectedOutputOfTheFirstStartHasNoSecret() {
        assertThat(node.out() + node.err()).doesNotContain(node.credential().secretKey(), "Signature=");
        assertThat(node.findInOutput("secretKey +in (.+)"))
                .isEqualTo(home.resolve("etc/credential").toString());
    }

    @Test
    void printedRestUrlWorksWithTheKey() throws Exception {
        var credential = node.credential();
        var queues = node.findInOutput("curl -u " + credential.secretId() + " (http\\S+)");
        assertThat(queues).isEqualTo(node.findInOutput("REST API +(http\\S+)") + "/queues");

        assumeTrue(TestPrerequisites.isInstalled("curl"), "curl is not installed");
        var login = credential.secretId() + ":" + credential.secretKey();
        assertThat(runInShell("curl -u " + login + " " + queues)).contains("\"queues\"");
    }

    @Test
    void printedUrlsWorkAsIs() throws Exception {
        var credential = node.credential();

        try (var core = new ActiveMQConnectionFactory(node.findInOutput("core +(\\S+)"));
                var connection = core.createConnection(credential.secretId(), credential.secretKey())) {
            connection.start();
        }
        try (var connection = new JmsConnectionFactory(node.findInOutput("amqp +(\\S+)"))
                .createConnection(credential.secretId(), credential.secretKey())) {
            connection.start();
        }
    }

    @Test
    void printsChosenPortsOnEveryStart(@TempDir Path other) throws Exception {
        var free = new ArrayList<>(DistributionLauncher.freePorts());
        for (var i = 1; i < free.size(); i += 2) {
            free.set(i, "0");
        }
        var fresh = other.resolve("home");
        Credential credential;
        try (var first = RunningNode.start(launcher, other, free, "--home", fresh.toString())) {
            credential = first.credential();
            first.stop();
        }

        try (var again = RunningNode.start(launcher, other, free, "--home", fresh.toString())) {
            assertThat(again.out() + again.err()).doesNotContain(credential.secretKey());
            assertThat(again.findInOutput("secretKey +in (.+)"))
                    .isEqualTo(fresh.resolve("etc/credential").toString());
            var endpoint = again.cmqEndpoint().toString();
            assertThat(endpoint).doesNotEndWith(":0");
            assertThat(again.findInOutput("listening at ([^,]+),")).isEqualTo(endpoint);
            assertThat(fresh.resolve("data/cmq-endpoint")).hasContent(endpoint);
            assertThat(again.findInOutput("curl -u \\S+ (\\S+)")).startsWith(endpoint);
        }
    }

    @Test
    void commandsFindNodeFromInstanceDirectoryWithoutEndpoint() throws Exception {
        var created = launcher.run("queue", "create", "by-home", "--home", home.toString());
        var listed = launcher.run("queue", "list", "--home", home.toString());

        assertThat(created.exitCode()).as(created.err()).isZero();
        assertThat(listed.out().lines()).contains("by-home");
    }

    @Test
    void warnsOnceAboutNonLoopbackPortWithoutTls(@TempDir Path other) throws Exception {
        var open = other.resolve("home").toString();
        try (var exposed = RunningNode.start(launcher, other, "--home", open, "-Dquorummq.host=0.0.0.0")) {
            assertThat(exposed.out() + exposed.err())
                    .containsOnlyOnce("Passwords are sent over the network in plaintext");
        }
        assertThat(node.out() + node.err()).doesNotContain("Passwords are sent");
    }

    @Test
    void everyLineIsJsonWithOneSetting(@TempDir Path other) throws Exception {
        var json = launcher.with(Map.of("QUORUMMQ_LOG_FORMAT", "json"));
        var fresh = other.resolve("home");
        var words = new ArrayList<>(List.of("run", "--home", fresh.toString()));
        words.addAll(DistributionLauncher.freePorts());
        try (var started = RunningNode.start(json, other, "--home", fresh.toString())) {
            var second = json.run(words.toArray(String[]::new));
            started.stop();

            var log = Files.readString(fresh.resolve("log/quorummq.log"));
            assertThat(List.of(started.out(), started.err(), second.err(), log))
                    .allSatisfy(text -> assertThat(text.lines())
                            .isNotEmpty()
                            .allSatisfy(line -> assertThat(JsonValues.parse(line.getBytes(UTF_8)))
                                    .containsKeys("@timestamp", "log.level", "message")));
            assertThat(second.err()).contains("\"ERROR\"", "in use by another node");
            assertThat(log)
                    .doesNotContain(CredentialFile.open(fresh.resolve("etc/credential"))
                            .list()
                            .get(0)
                            .secretKey());
        }
    }

    @Test
    void rejectsSecondNodeOnSameInstanceDirectory() throws Exception {
        var words = new ArrayList<>(List.of("run", "--home", home.toString()));
        words.addAll(DistributionLauncher.freePorts());

        var second = launcher.run(words.toArray(String[]::new));

        assertThat(second.exitCode()).isEqualTo(2);
        assertThat(second.err()).contains("in use by another node (process " + node.pid() + ")");
        assertThat(second.err().lines()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--cmq-port", "--core-port", "--amqp-port", "--admin-port"})
    void reportsPortInUseWithOptionThatChangesIt(String option) throws Exception {
        var ports = new ArrayList<>(DistributionLauncher.freePorts());
        ports.set(ports.indexOf(option) + 1, node.port(option));
        var words = new ArrayList<>(
                List.of("run", "--home", directory.resolve("home" + option).toString()));
        words.addAll(ports);

        var second = launcher.run(words.toArray(String[]::new));

        assertThat(second.exitCode()).isEqualTo(2);
        assertThat(second.err().lines().filter(line -> line.startsWith("quorummq: ")))
                .singleElement()
                .asString()
                .contains(":" + node.port(option))
                .contains(option);
    }

    @Test
    void addingAndRemovingCredentialTakesEffectImmediately() throws Exception {
        var added = launcher.run(
                "credential", "add", "AKIDforATest", "--role=quorummq-full-access", "--home", home.toString());
        assertThat(added.err()).isEmpty();
        var key = added.out().lines().toList().get(1).replaceAll("secretKey +", "");
        var credential = new Credential("AKIDforATest", key);

        try (var client = node.client(credential)) {
            assertThat(client.listQueue("", 0, 10).get(10, TimeUnit.SECONDS)).isNotNull();
            assertThat(launcher.run("credential", "list", "--home", home.toString())
                            .out())
                    .contains("AKIDforATest")
                    .doesNotContain(key);

            assertThat(launcher.run("credential", "remove", "AKIDforATest", "--home", home.toString())
                            .exitCode())
                    .isZero();
            assertThatThrownBy(() -> client.listQueue("", 0, 10).join())
                    .isInstanceOf(CompletionException.class)
                    .cause()
                    .isInstanceOfSatisfying(
                            CmqErrorResponseException.class,
                            refusal -> assertThat(refusal.code()).isEqualTo(AUTHENTICATION));
        }
    }

    @Test
    void removingCredentialClosesItsConnections() throws Exception {
        var added =
                launcher.run("credential", "add", "jms-user", "--role=quorummq-full-access", "--home", home.toString());
        assertThat(added.exitCode()).as(added.err()).isZero();
        var key = added.out().lines().toList().get(1).replaceAll("secretKey +", "");
        var hasEnded = new AtomicBoolean();

        try (var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port("--core-port"));
                var connection = factory.createConnection("jms-user", key)) {
            connection.setExceptionListener(e -> hasEnded.set(true));
            connection.start();
            assertThat(launcher.run("credential", "remove", "jms-user", "--home", home.toString())
                            .exitCode())
                    .isZero();

            await().atMost(Duration.ofSeconds(20)).untilTrue(hasEnded);
        }
    }

    @Test
    void connectionsSurviveProcessPauseOfSingleNode() throws Exception {
        var lost = new CopyOnWriteArrayList<Exception>();
        var credential = node.credential();
        try (var core = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port("--core-port"))
                        .createConnection(credential.secretId(), credential.secretKey());
                var amqp = new JmsConnectionFactory("amqp://127.0.0.1:" + node.port("--amqp-port"))
                        .createConnection(credential.secretId(), credential.secretKey())) {
            var producers = new HashMap<Session, MessageProducer>();
            for (var connection : List.of(core, amqp)) {
                connection.setExceptionListener(lost::add);
                var session = connection.createSession();
                producers.put(session, session.createProducer(session.createQueue("pause")));
            }

            node.pause(Duration.ofSeconds(4));

            await().during(Duration.ofSeconds(2)).atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                for (var producer : producers.entrySet()) {
                    producer.getValue().send(producer.getKey().createTextMessage("x"));
                }
                assertThat(lost).isEmpty();
            });
        }
    }

    @Test
    void healthAndMetricsRequireNoLogin() throws Exception {
        try (var client = node.client()) {
            client.createQueue("metered", Map.of()).get(10, TimeUnit.SECONDS);
            client.sendMessage("metered", "x", Duration.ZERO).get(10, TimeUnit.SECONDS);
        }

        assertThat(get(admin("/health/live")).body()).isEqualTo("{\"alive\":true}");
        assertThat(get(admin("/health/ready")).body()).isEqualTo("{\"ready\":true}");
        assertThat(get(admin("/health/leader")).body()).isEqualTo("{\"leader\":true}");
        assertThat(get(admin("/nothing")).statusCode()).isEqualTo(404);
        assertThat(get(admin("/metrics")).body())
                .contains("quorummq_queue_messages{queue=\"metered\",state=\"visible\"} 1.0")
                .contains("quorummq_queue_messages{queue=\"metered\",state=\"leased\"} 0.0")
                .contains("quorummq_cmq_requests_total{action=\"SendMessage\",code=\"0\"} 1.0")
                .contains("jvm_memory_used_bytes")
                .contains("process_cpu");
    }

    @Test
    void configurationFilesAreReadableOnlyByOwner() throws Exception {
        for (var name : List.of("broker.xml", "credential", "log4j2.properties")) {
            assertThat(java.nio.file.attribute.PosixFilePermissions.toString(
                            java.nio.file.Files.getPosixFilePermissions(
                                    home.resolve("etc").resolve(name))))
                    .as(name)
                    .isEqualTo("rw-------");
        }
    }

    private static URI admin(String path) {
        return node.adminEndpoint().resolve(path);
    }

    private static HttpResponse<String> get(URI uri) throws Exception {
        var request =
                HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(20)).build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString(UTF_8));
    }

    private static String runInShell(String line) throws Exception {
        var process = new ProcessBuilder("sh", "-c", line + " -s")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var text = new String(process.getInputStream().readAllBytes(), UTF_8);
        process.waitFor();
        return text;
    }
}
