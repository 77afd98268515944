/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.sun.net.httpserver.HttpServer;
import io.quorummq.cmqclient.FakeCmqServer;
import io.quorummq.cmqclient.LoginOptions;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.credential.Credential;
import io.quorummq.testing.OtherUserProxy;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class BenchCommandTest {
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "QUORUMMQ_SECRET_ID",
            FakeCmqServer.CREDENTIAL.secretId(),
            "QUORUMMQ_SECRET_KEY",
            FakeCmqServer.CREDENTIAL.secretKey());

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory = Path.of("");

    @ParameterizedTest
    @CsvSource({
        "amqp, 50, 1, --text",
        "amqp, 1, 10, --drain",
        "tcp, 50, 10, --text",
        "tcp, 1, 1, --drain",
    })
    void countsEveryMessageOfJmsRun(String scheme, String outstanding, String ackEvery, String mode) throws Exception {
        try (var broker = new PlainArtemis()) {
            int code = run(
                    "--endpoint=" + scheme + "://127.0.0.1:" + broker.port(),
                    "--messages=300",
                    "--producers=2",
                    "--consumers=2",
                    "--outstanding=" + outstanding,
                    "--ack-every=" + ackEvery,
                    mode,
                    "--json");

            assertThat(code).as(err.toString()).isZero();
            var report = report();
            assertThat(report)
                    .containsEntry("clean", true)
                    .containsEntry("rounds.0.confirmed", 300L)
                    .containsEntry("rounds.0.missing", 0L)
                    .containsEntry("rounds.0.duplicates", 0L)
                    .containsEntry("rounds.0.phases.0.sends", 300L)
                    .containsEntry("rounds.0.phases.0.confirmLatencyMicros.count", 300L);
            var last = "--drain".equals(mode) ? "rounds.0.phases.1." : "rounds.0.phases.0.";
            assertThat(report)
                    .containsEntry(last + "receives", 300L)
                    .containsEntry(last + "endToEndLatencyMicros.count", 300L);
        }
    }

    @Test
    void alternatesAndComparesTwoTargets() throws Exception {
        try (var broker = new PlainArtemis()) {
            int code = run(
                    "--target=first=amqp://127.0.0.1:" + broker.port(),
                    "--target=second=tcp://127.0.0.1:" + broker.port(),
                    "--messages=50",
                    "--rounds=2",
                    "--server-pid=first=" + ProcessHandle.current().pid());

            assertThat(code).as(err.toString()).isZero();
            assertThat(out.toString())
                    .containsSubsequence("first", "second", "second", "first")
                    .contains("beside the first target")
                    .contains("50 confirmed, 0 missing, 0 twice");
        }
    }

    @ParameterizedTest
    @CsvSource({"failover:, amqp", "'', tcp"})
    void connectsToLeaderUnlessFollowerIsRequested(String prefix, String scheme) throws Exception {
        var followerAdmin = adminPort(503);
        var leaderAdmin = adminPort(200);
        try (var follower = new PlainArtemis();
                var leader = new PlainArtemis()) {
            var first = scheme + "://127.0.0.1:" + follower.port();
            var second = scheme + "://127.0.0.1:" + leader.port();
            var nodes = prefix + "(" + first + "," + second + ")";

            int code = run(
                    "--target=direct=" + nodes,
                    "--target=relayed=" + nodes,
                    "--through=relayed=follower",
                    "--admin=127.0.0.1:%d,127.0.0.1:%d"
                            .formatted(
                                    followerAdmin.getAddress().getPort(),
                                    leaderAdmin.getAddress().getPort()),
                    "--messages=5",
                    "--json");

            assertThat(code).as(err.toString()).isZero();
            assertThat(String.valueOf(report().get("rounds.0.uri"))).startsWith(prefix + "(" + second);
            assertThat(report()).containsEntry("rounds.1.uri", prefix + "(" + first + ")");
        } finally {
            followerAdmin.stop(0);
            leaderAdmin.stop(0);
        }
    }

    private static HttpServer adminPort(int leaderStatus) throws IOException {
        var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/health/", exchange -> {
            exchange.sendResponseHeaders(
                    exchange.getRequestURI().getPath().endsWith("leader") ? leaderStatus : 200, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    @Test
    void adminEndpointsFollowThePortOffset() {
        var url = "failover:(amqp://a:5672,amqp://b:5973?transport.tcpNoDelay=true, amqp://c:61618,amqps://d:5671)?x=y";

        assertThat(NodeList.of(url).orElseThrow().usualAdminEndpoints())
                .containsExactly("a:9090", "b:9391", "c:9092", "d:9090");
        assertThat(NodeList.of("failover:(amqp://a:5672)")).isEmpty();
    }

    @Test
    void roleIsRejectedForSingleNode() throws Exception {
        try (var broker = new PlainArtemis()) {
            assertThat(run("--endpoint=amqp://127.0.0.1:" + broker.port(), "--through=follower", "--messages=1"))
                    .isEqualTo(2);
            assertThat(err.toString()).contains("--through=follower", "lists several nodes");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 7})
    void rateAndDurationLimitRun(int queues) throws Exception {
        try (var broker = new PlainArtemis()) {
            int code = run(
                    "--endpoint=amqp://127.0.0.1:" + broker.port(),
                    "--rate=100",
                    "--duration=1",
                    "--warm-up=1",
                    "--queues=" + queues,
                    "--producers=2",
                    "--consumers=2",
                    "--json");

            assertThat(code).as(err.toString()).isZero();
            assertThat(report()).containsEntry("rounds.0.confirmed", 200L).containsEntry("rounds.0.missing", 0L);
            assertThat(err.toString()).contains("sent/s");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--batch=1", "--batch=16", "--rate=2000", "--drain"})
    void countsEveryMessageOfCmqRun(String option) throws IOException {
        try (var server = new FakeCmqQueue().server()) {
            int code = run(
                    "--endpoint=" + server.endpoint(),
                    "--messages=200",
                    "--outstanding=4",
                    "--consumers=3",
                    "--poll-wait=0",
                    option,
                    "--json");

            assertThat(code).as(err.toString()).isZero();
            var report = report();
            var last = "--drain".equals(option) ? "rounds.0.phases.1." : "rounds.0.phases.0.";
            assertThat(report)
                    .containsEntry("rounds.0.confirmed", 200L)
                    .containsEntry("rounds.0.missing", 0L)
                    .containsEntry(last + "receives", 200L);
            assertThat(server.lastCall()).containsEntry("Action", "DeleteQueue");
        }
    }

    @Test
    void lostMessageFailsRunAndIsReported() {
        var queue = new FakeCmqQueue();
        queue.loseNextMessage();
        try (var server = queue.server()) {
            int code = run("--endpoint=" + server.endpoint(), "--messages=20", "--poll-wait=0", "--quiet=1");

            assertThat(code).isEqualTo(1);
            assertThat(err.toString()).contains("1 of 20 confirmed messages were never received");
            assertThat(out.toString()).contains("20 confirmed, 1 missing").contains("FAILED");
        }
    }

    @Test
    void rejectedSendFailsRunAndIsReported() {
        var queue = new FakeCmqQueue();
        queue.rejectSends();
        try (var server = queue.server()) {
            int code = run("--endpoint=" + server.endpoint(), "--messages=20", "--no-consume");

            assertThat(code).isEqualTo(1);
            assertThat(err.toString()).contains("reach maximum retention number of message");
        }
    }

    @ParameterizedTest
    @CsvSource({"--repeat-throttled, 0", "--batch=1, 1"})
    void retriesThrottledSendOnlyWhenRequested(String option, int exitCode) {
        var queue = new FakeCmqQueue();
        queue.throttle(5);
        try (var server = queue.server()) {
            int code = run("--endpoint=" + server.endpoint(), "--messages=20", "--outstanding=1", "--quiet=1", option);

            assertThat(code).as(err.toString()).isEqualTo(exitCode);
        }
    }

    @ParameterizedTest
    @CsvSource({"amqp, --outstanding=1", "tcp, --outstanding=50"})
    void measuresLatenessOfDelayedJmsMessages(String scheme, String outstanding) throws Exception {
        try (var broker = new PlainArtemis()) {
            int code = run(
                    "--endpoint=" + scheme + "://127.0.0.1:" + broker.port(),
                    "--messages=100",
                    "--delay=500ms..1s",
                    outstanding,
                    "--json");

            assertThat(code).as(err.toString()).isZero();
            assertThat(report())
                    .containsEntry("rounds.0.missing", 0L)
                    .containsEntry("rounds.0.delay.fromMillis", 500L)
                    .containsEntry("rounds.0.delay.toMillis", 1000L)
                    .containsEntry("rounds.0.delay.early", 0L)
                    .containsEntry("rounds.0.delay.latenessMicros.count", 100L)
                    .containsEntry("rounds.0.phases.0.phase", "load")
                    .containsEntry("rounds.0.phases.0.sends", 100L)
                    .containsEntry("rounds.0.phases.1.phase", "due")
                    .containsEntry("rounds.0.phases.1.sends", 0L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--delay-from=send", "--delay-from=start"})
    void measuresLatenessOfDelayedCmqMessages(String from) {
        try (var server = new FakeCmqQueue().server()) {
            int code = run(
                    "--endpoint=" + server.endpoint(),
                    "--messages=50",
                    "--batch=5",
                    "--delay=1s",
                    from,
                    "--seed=4",
                    "--quiet=1",
                    "--poll-wait=0");

            assertThat(code).as(err.toString()).isZero();
            assertThat(out.toString())
                    .contains("delayed 1s from the " + from.substring("--delay-from=".length()) + " (seed 4)")
                    .contains("50 confirmed, 0 missing, 0 twice")
                    .contains("within 1 s");
            assertThat(server.calls())
                    .filteredOn(call -> "1".equals(call.get("delaySeconds")))
                    .hasSize(10);
        }
    }

    @Test
    void earlyMessageFailsRunAndIsReported() {
        var queue = new FakeCmqQueue();
        queue.deliverEarly();
        try (var server = queue.server()) {
            int code = run("--endpoint=" + server.endpoint(), "--messages=20", "--delay=1h", "--poll-wait=0");

            assertThat(code).isEqualTo(1);
            assertThat(err.toString()).contains("20 messages were received before they were due, by up to 3599");
            assertThat(out.toString()).contains("20 early").contains("FAILED");
        }
    }

    @Test
    void comparesDelayedWithPlainSendsAndProbesServer() throws Exception {
        Files.write(directory.resolve("journal"), new byte[2_000_000]);
        try (var broker = new PlainArtemis()) {
            int code = run(
                    "--target=plain=tcp://127.0.0.1:" + broker.port(),
                    "--target=delayed=tcp://127.0.0.1:" + broker.port(),
                    "--delay=delayed=1h..90d",
                    "--no-consume",
                    "--messages=50",
                    "--server-pid=" + ProcessHandle.current().pid(),
                    "--server-data=delayed=" + directory);

            assertThat(code).as(err.toString()).isZero();
            assertThat(out.toString())
                    .containsPattern("(?m)^plain round 1: 50 confirmed, left in the queue$")
                    .containsPattern(
                            "(?m)^delayed round 1: 50 confirmed, left in the queue, delayed 1h..90d from the send")
                    .contains("server's data directory: 2.0 MB, then 2.0 MB: 0 bytes a message")
                    .containsPattern("(?m)^delayed +fill +[0-9,]+ +[0-9.]+ ");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, PublishMessage, 20", "5, BatchPublishMessage, 4"})
    void countsPublishedMessagesAndDeletesTopicAfterwards(int batch, String action, int calls) {
        try (var server = new FakeCmqQueue().server()) {
            int code = run(
                    "--endpoint=" + server.endpoint(),
                    "--messages=20",
                    "--no-consume",
                    "--batch=" + batch,
                    "--topic=news",
                    "--subscriptions=server=2");

            assertThat(code).as(err.toString()).isZero();
            assertThat(out.toString()).contains("20 confirmed, deleted with the topic and its 2 queues");
            assertThat(server.calls())
                    .filteredOn(call -> action.equals(call.get("Action")) && "news".equals(call.get("topicName")))
                    .hasSize(calls);
            assertThat(server.calls().stream().map(call -> call.get("Action")).distinct())
                    .containsExactly(
                            "CreateTopic",
                            "CreateQueue",
                            "Subscribe",
                            action,
                            "Unsubscribe",
                            "DeleteQueue",
                            "DeleteTopic");
        }
    }

    @Test
    void reportsUnreachableBroker() throws IOException {
        int code = run("--endpoint=amqp://127.0.0.1:1", "--messages=1", "--json");

        assertThat(code).isEqualTo(1);
        assertThat(err.toString()).contains("target server (amqp://127.0.0.1:1)");
        assertThat(report()).containsEntry("clean", false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --producers=0            | --producers=0, allowed: 1 to
            --message-size=10        | --message-size=10, allowed: 54 to
            --batch=17               | --batch=17, allowed: 1 to 16
            --rate=0                 | --rate=0.0, allowed: more than 0
            --endpoint=ftp://x       | uri=ftp://x, allowed: http
            --protocol=mqtt          | --protocol=mqtt, allowed: cmq, core, amqp
            --target=nothing         | --target=nothing, allowed: NAME=URI
            --server-pid=x           | --server-pid=x, allowed: PID or NAME=PID
            --server-pid=99999999    | process 99999999 is not running
            --queues=0               | --queues=0, allowed
            --rounds=0               | --rounds=0, allowed: 1 to
            --idle-polls=0           | --idle-polls=0, allowed: 1 or more
            --delay=10               | --delay=10, allowed: FROM..TO or one duration
            --delay=500ms            | --delay=500ms, allowed for target server: whole seconds
            --delay=1h..90d          | --delay=1h..90d, allowed: up to 24h when consumers wait
            --delay=x=1s             | --delay=x=1s, allowed: the name of a target: server
            --delay-from=now         | --delay-from=now, allowed: send, start
            --server-data=/nowhere   | --server-data=/nowhere, allowed: a directory
            --subscriptions=1        | --subscriptions requires --no-consume
            --subscriptions=0        | --subscriptions=0, allowed: 1 to 500
            --subscriptions=x=1      | --subscriptions=x=1, allowed: the name of a target: server
            --server-heap            | --server-heap requires a --server-pid for target server
            --user=x                 | --user and --password must be specified together
            """)
    void invalidOptionErrorStatesAllowedValues(String option, String text) {
        assertThat(run(option)).isEqualTo(2);
        assertThat(err.toString()).contains(text);
    }

    @Test
    void rejectsCmqTargetWithoutCredentialBeforeRunning() {
        assertThat(execute(Map.of(), "--messages=1")).isEqualTo(2);
        assertThat(err.toString()).contains("QUORUMMQ_SECRET_ID");
    }

    @Test
    void sendsNoKeyOfAnInstanceToAnotherLocalUser() throws Exception {
        var home = InstanceDirectory.at(directory);
        Files.createDirectories(home.etc());
        Files.writeString(home.credentials(), "AKIDbench keyOfTheTestUser\n");
        try (var broker = new PlainArtemis();
                var proxy = new OtherUserProxy(broker.port())) {
            var code =
                    execute(Map.of(), "--home=" + directory, "--uri=tcp://127.0.0.1:" + proxy.port(), "--messages=1");

            assertThat(code).isNotZero();
            assertThat(err.toString()).contains("user " + OtherUserProxy.STRANGER);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "amqp"})
    void sendsNoKeyOfAnInstanceToAUserThatTakesThePortDuringARun(String scheme) throws Exception {
        try (var broker = new PlainArtemis()) {
            var node = new OtherUserProxy(0, 0, broker.port());
            var login = Optional.of(new Credential("AKIDbench", "keyOfTheTestUser"));
            var target = BenchTarget.of("server", scheme + "://127.0.0.1:" + node.port(), Optional.empty(), login);
            try (var connector = new JmsConnector(target.guarded(), 1)) {
                try (node) {
                    connector.forProducer().close();
                }

                var stranger = new OtherUserProxy(OtherUserProxy.STRANGER, node.port(), broker.port());
                try (stranger) {
                    assertThatThrownBy(connector::forProducer).isInstanceOf(JMSException.class);
                }
            }
        }
    }

    private int run(String... arguments) {
        return execute(ENVIRONMENT, arguments);
    }

    private int execute(Map<String, String> environment, String... arguments) {
        var login = new LoginOptions(environment, directory);
        var line = new CommandLine(new BenchCommand(login, InstantSource.system(), new Random(7)))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }

    /** Returns the report's scalar values, keyed by their path. */
    private Map<String, Object> report() throws IOException {
        var values = new HashMap<String, Object>();
        try (var json = new JsonFactory().createParser(out.toString())) {
            json.nextToken();
            flatten(json, new ArrayList<>(), values);
        }
        return values;
    }

    private static void flatten(JsonParser json, List<String> path, Map<String, Object> values) throws IOException {
        switch (json.currentToken()) {
            case START_OBJECT -> {
                while (json.nextToken() != JsonToken.END_OBJECT) {
                    path.add(json.currentName());
                    json.nextToken();
                    flatten(json, path, values);
                    path.remove(path.size() - 1);
                }
            }
            case START_ARRAY -> {
                for (int i = 0; json.nextToken() != JsonToken.END_ARRAY; i++) {
                    path.add(Integer.toString(i));
                    flatten(json, path, values);
                    path.remove(path.size() - 1);
                }
            }
            case VALUE_NUMBER_INT -> values.put(String.join(".", path), json.getLongValue());
            case VALUE_TRUE, VALUE_FALSE -> values.put(String.join(".", path), json.getBooleanValue());
            default -> values.put(String.join(".", path), json.getText());
        }
    }
}
