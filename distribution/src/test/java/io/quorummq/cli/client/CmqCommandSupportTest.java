/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.RootCommand;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cli.queue.QueueCommand;
import io.quorummq.cli.queue.ReceiveCommand;
import io.quorummq.cli.queue.SendCommand;
import io.quorummq.cmqclient.FakeCmqServer;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.core.thread.Poller;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(30)
class CmqCommandSupportTest {
    private static final String OK = "{\"code\":0,\"message\":\"\",\"requestId\":\"17\"";
    private static final Instant NOON = Instant.parse("2026-05-01T12:00:00Z");
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "QUORUMMQ_SECRET_ID",
            FakeCmqServer.CREDENTIAL.secretId(),
            "QUORUMMQ_SECRET_KEY",
            FakeCmqServer.CREDENTIAL.secretKey());

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<String> asked = new ArrayList<>();
    /** The answer to confirmation prompts. Empty means that there is no interactive user, as in a script. */
    private Optional<Boolean> consent = Optional.empty();

    private boolean isTerminal;

    @TempDir
    private Path directory = Path.of("");

    @Test
    void queueListWithJsonPrintsOneArray() {
        try (var server = FakeCmqServer.answering(
                OK + ",\"totalCount\":1,\"queueList\":[{\"queueId\":\"queue-1\",\"queueName\":\"a\"}]}")) {
            run(server, ENVIRONMENT, "", "queue", "list", "--json");

            assertThat(out.toString())
                    .contains("\"queueName\":\"a\"")
                    .startsWith("[{")
                    .endsWith("}]\n");
        }
    }

    @Test
    void durationsAndSizesMayHaveUnits() {
        try (var server = FakeCmqServer.answering(OK + ",\"queueId\":\"queue-1\"}")) {
            run(
                    server,
                    ENVIRONMENT,
                    "",
                    "queue",
                    "create",
                    "q",
                    "retentionSeconds=7d",
                    "visibilityTimeout=2m",
                    "maxMsgSize=1MB",
                    "maxMessages=5m");

            assertThat(server.calls().get(0))
                    .containsEntry("msgRetentionSeconds", "604800")
                    .containsEntry("visibilityTimeout", "120")
                    .containsEntry("maxMsgSize", "1048576")
                    .containsEntry("maxMsgHeapNum", "5m");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        4440 | (10100)queue is not existed, or deleted (queueName=q) | the queue does not exist (queueName=q); see 'quorummq queue list'; code 4440
        4000 | (10360)parameter msgRetentionSeconds error type (msgRetentionSeconds=x) | retentionSeconds has an invalid value (retentionSeconds=x); code 4000
        6000 | (10050)server internal error | server internal error; code 6000, request ID 7
        """)
    void onlyATerminalGetsErrorsInPlainEnglish(int code, String message, String plain) {
        try (var server = FakeCmqServer.answering(
                "{\"code\":%d,\"message\":\"%s\",\"requestId\":\"7\"}".formatted(code, message))) {
            assertThat(run(server, ENVIRONMENT, "", "queue", "create", "q", "retentionSeconds=x"))
                    .isOne();
            isTerminal = true;
            assertThat(run(server, ENVIRONMENT, "", "queue", "create", "q", "retentionSeconds=x"))
                    .isOne();

            var lines = err.toString().lines().toList();
            assertThat(lines.get(0)).startsWith("CreateQueue rejected: code " + code + ", " + message);
            assertThat(lines.get(1)).isEqualTo("quorummq: " + plain);
        }
    }

    @Test
    void followOutlastsAnEmptyQueueAndAFailover() {
        var responses = new ArrayDeque<>(List.of(
                "{\"code\":7000,\"message\":\"(10200)no message\",\"requestId\":\"1\"}",
                OK + ",\"msgInfoList\":[" + message("one", "h1") + "]}",
                "{\"code\":6000,\"message\":\"(10050)server internal error\",\"requestId\":\"1\"}",
                OK + ",\"msgInfoList\":[" + message("two", "h2") + "]}"));
        try (var server = new FakeCmqServer(call -> responses.remove())) {
            assertThat(run(server, ENVIRONMENT, "", "receive", "q", "--follow", "--max", "2"))
                    .isZero();

            assertThat(out.toString().lines()).containsExactly("one", "two");
            assertThat(err.toString()).startsWith("will retry: ");
        }
    }

    @Test
    void queueShowPrintsEveryAttribute() {
        try (var server = FakeCmqServer.answering(OK + ",\"visibilityTimeout\":30,\"activeMsgNum\":7,\"tags\":[]}")) {
            run(server, ENVIRONMENT, "", "queue", "show", "orders");
            run(server, ENVIRONMENT, "", "queue", "show", "orders", "--json");

            assertThat(out.toString().lines())
                    .containsExactly(
                            "visibilityTimeout    30",
                            "activeMsgNum         7",
                            "tags                 []",
                            "{\"visibilityTimeout\":30,\"activeMsgNum\":7,\"tags\":[]}");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        -3      | now
        0       | now
        59      | in 59 s
        60      | in 1 min
        150     | in 2 min 30 s
        11520   | in 3 h 12 min
        7777800 | in 90 d
        7783200 | in 90 d 2 h
        """)
    void queueShowPrintsDueTimeOfNextDelayedMessage(long seconds, String when) {
        var due = NOON.plusSeconds(seconds);
        try (var server = FakeCmqServer.answering(OK + ",\"nextDelayedTime\":" + due.getEpochSecond() + "}")) {
            run(server, ENVIRONMENT, "", "queue", "show", "orders");
            run(server, ENVIRONMENT, "", "queue", "show", "orders", "--json");

            assertThat(out.toString().lines())
                    .containsExactly(
                            "nextDelayedTime      " + due,
                            "next delayed message " + when + ", at " + due,
                            "{\"nextDelayedTime\":" + due.getEpochSecond() + "}");
        }
    }

    @Test
    void queueShowOmitsDueTimeWithoutDelayedMessages() {
        try (var server = FakeCmqServer.answering(OK + ",\"nextDelayedTime\":0}")) {
            run(server, ENVIRONMENT, "", "queue", "show", "orders");

            assertThat(out.toString().lines()).containsExactly("nextDelayedTime      none");
        }
    }

    @Test
    void queueCreateSendsAttributesAndPrintsId() {
        try (var server = FakeCmqServer.answering(OK + ",\"queueId\":\"queue-abc\"}")) {
            int code =
                    run(server, ENVIRONMENT, "", "queue", "create", "orders", "visibilityTimeout=5", "maxMsgSize=2048");

            assertThat(code).isZero();
            assertThat(out.toString()).isEqualTo("queue-abc\n");
            assertThat(server.lastCall())
                    .containsEntry("Action", "CreateQueue")
                    .containsEntry("queueName", "orders")
                    .containsEntry("visibilityTimeout", "5")
                    .containsEntry("maxMsgSize", "2048");
        }
    }

    @Test
    void acceptsAttributesCaseInsensitivelyAndRejectsUnknownOnes() {
        try (var server = FakeCmqServer.answering(OK + ",\"queueId\":\"queue-abc\"}")) {
            assertThat(run(server, ENVIRONMENT, "", "queue", "create", "vt", "visibilitytimeout=5"))
                    .isZero();
            assertThat(server.lastCall()).containsEntry("visibilityTimeout", "5");

            for (var command : List.of("create", "set")) {
                assertThat(run(server, ENVIRONMENT, "", "queue", command, "vt", "visibilityTimeout=5", "nonsense=7"))
                        .isEqualTo(2);
                assertThat(err.toString()).contains("nonsense", "maxMessages", "deadLetterPolicy");
            }
            assertThat(run(server, ENVIRONMENT, "", "queue", "set", "vt", "maxMsgSize=2048", "MAXMSGSIZE=4096"))
                    .isEqualTo(2);

            assertThat(server.calls()).hasSize(1);
        }
    }

    @Test
    void queueShowOmitsThePlaceholdersOfCmqOnlyOnATerminal() {
        try (var server = FakeCmqServer.answering(OK + ",\"rewindMsgNum\":1,\"rewindmsgNum\":1,\"qps\":5000}")) {
            isTerminal = true;
            run(server, ENVIRONMENT, "", "queue", "show", "orders");
            assertThat(out.toString().lines()).containsExactly("rewindable messages  1", "");

            isTerminal = false;
            run(server, ENVIRONMENT, "", "queue", "show", "orders");
            assertThat(out.toString()).contains("rewindmsgNum", "qps");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "clear"})
    void deletionAsksOnEveryCluster(String command) {
        try (var server = FakeCmqServer.answering(OK + ",\"confirmDeletions\":0}")) {
            isTerminal = true;
            consent = Optional.of(false);

            assertThat(run(server, ENVIRONMENT, "", "queue", command, "orders")).isEqualTo(1);
            assertThat(asked).hasSize(1);
            assertThat(server.calls()).isEmpty();
        }
    }

    @Test
    void queueShowPrintsNoneForUnsetLimits() {
        try (var server = FakeCmqServer.answering(
                OK + ",\"maxMsgSize\":2147483647,\"rewindSeconds\":0,\"unlimited\":[\"maxMsgSize\"]}")) {
            run(server, ENVIRONMENT, "", "queue", "show", "orders");

            assertThat(out.toString().lines()).containsExactly("maxMsgSize           none", "rewindSeconds        0");
        }
    }

    @Test
    void queueSetRemovesAttributes() {
        try (var server = FakeCmqServer.answering(OK + ",\"tooOldMsgNum\":0}")) {
            assertThat(run(server, ENVIRONMENT, "", "queue", "set", "q", "deadLetterPolicy=", "maxMsgSize=none"))
                    .isZero();
            assertThat(server.lastCall())
                    .containsEntry("Action", "SetQueueAttributes")
                    .containsEntry("deadLetterPolicy", "none")
                    .containsEntry("maxMsgSize", "none");

            assertThat(run(server, ENVIRONMENT, "", "queue", "set", "q", "--no-limits", "maxMsgSize=2048"))
                    .isZero();
            assertThat(server.lastCall())
                    .containsEntry("maxMsgSize", "2048")
                    .containsEntry("maxMsgHeapNum", "none")
                    .containsEntry("msgRetentionSeconds", "none")
                    .doesNotContainKeys("visibilityTimeout", "deadLetterPolicy");

            assertThat(run(server, ENVIRONMENT, "", "queue", "set", "q", "maxReceiveCount="))
                    .isEqualTo(2);
            assertThat(err.toString()).contains("deadLetterPolicy=none");
            assertThat(run(server, ENVIRONMENT, "", "queue", "set", "q")).isEqualTo(2);
        }
    }

    @Test
    void queueSetAsksForConfirmationBeforeExpiringMessages() {
        try (var server = FakeCmqServer.answering(OK + ",\"tooOldMsgNum\":12}")) {
            consent = Optional.of(false);
            assertThat(run(server, ENVIRONMENT, "", "queue", "set", "q", "msgRetentionSeconds=60"))
                    .isEqualTo(1);
            assertThat(asked).containsExactly("this change immediately deletes 12 messages of queue q; continue?");
            assertThat(server.calls()).extracting(call -> call.get("Action")).containsExactly("PreviewQueueAttributes");

            consent = Optional.of(true);
            assertThat(run(server, ENVIRONMENT, "", "queue", "set", "q", "msgRetentionSeconds=60"))
                    .isZero();
            assertThat(server.lastCall()).containsEntry("Action", "SetQueueAttributes");
            assertThat(asked).hasSize(2);

            run(server, ENVIRONMENT, "", "queue", "set", "q", "msgRetentionSeconds=60", "--yes");
            run(server, ENVIRONMENT, "", "queue", "set", "q", "visibilityTimeout=60");
            assertThat(asked).hasSize(2);
            assertThat(server.calls()).hasSize(5);
        }
    }

    @Test
    void scriptNeedsYesForAQueueSetThatExpiresMessages() {
        try (var server = FakeCmqServer.answering(
                OK + ",\"tooOldMsgNum\":10000,\"deadLetterPolicy\":\"{\\\"maxTimeToLive\\\":300}\"}")) {
            assertThat(run(server, ENVIRONMENT, "", "queue", "set", "q", "maxTimeToLive=300"))
                    .isEqualTo(1);
            assertThat(err.toString())
                    .contains("moves at least 10000 messages of queue q to its dead-letter queue; use --yes");
            assertThat(server.calls()).extracting(call -> call.get("Action")).containsExactly("PreviewQueueAttributes");

            assertThat(run(server, ENVIRONMENT, "", "queue", "set", "q", "maxTimeToLive=300", "--yes"))
                    .isZero();
            assertThat(server.lastCall()).containsEntry("Action", "SetQueueAttributes");
        }
    }

    @Test
    void throttledPreviewDoesNotSkipTheQuestion() {
        try (var server = new FakeCmqServer(call -> "SetQueueAttributes".equals(call.get("Action"))
                ? OK + "}"
                : "{\"code\":4480,\"message\":\"(10460)too frequent\",\"requestId\":\"1\"}")) {
            assertThat(run(server, ENVIRONMENT, "", "queue", "set", "q", "msgRetentionSeconds=60"))
                    .isEqualTo(1);
            assertThat(server.calls()).hasSize(1);
        }
    }

    @Test
    void queueSetDeleteAndClearCallTheirActions() {
        try (var server = FakeCmqServer.answering(OK + "}")) {
            assertThat(run(server, ENVIRONMENT, "", "queue", "set", "q", "pollingWaitSeconds=3"))
                    .isZero();
            assertThat(run(server, ENVIRONMENT, "", "queue", "clear", "q")).isZero();
            assertThat(run(server, ENVIRONMENT, "", "queue", "delete", "q")).isZero();

            assertThat(server.calls())
                    .extracting(call -> call.get("Action"))
                    .containsExactly("SetQueueAttributes", "ClearQueue", "DeleteQueue");
        }
    }

    @Test
    void sendReadsBodyFromArgumentOrStandardInput() {
        try (var server = FakeCmqServer.answering(OK + ",\"msgId\":\"9\"}")) {
            run(server, ENVIRONMENT, "", "send", "q", "hello", "--delay", "4");
            run(server, ENVIRONMENT, "grüße\n\r\n", "send", "q", "-");
            run(server, ENVIRONMENT, "piped", "send", "q");
            run(server, ENVIRONMENT, "\uFEFFpiped\n", "send", "q");
            run(server, ENVIRONMENT, "\uFEFFpiped\n", "send", "q", "--exact");
            run(server, ENVIRONMENT, "a\0b\0", "send", "q", "-");

            assertThat(out.toString()).isEqualTo("9\n".repeat(6));
            assertThat(server.calls())
                    .extracting(call -> call.get("msgBody"))
                    .containsExactly("hello", "grüße\n", "piped", "\uFEFFpiped", "\uFEFFpiped\n", "a\0b\0");
            assertThat(server.calls().get(0)).containsEntry("delaySeconds", "4");
        }
    }

    @Test
    void receivePrintsMessagesAndThenDeletesThem() {
        try (var server = new FakeCmqServer(CmqCommandSupportTest::twoMessages)) {
            int code = run(server, ENVIRONMENT, "", "receive", "q", "--max", "20", "--wait", "2", "--delete");

            assertThat(code).isZero();
            assertThat(out.toString()).isEqualTo("one\ntwo\n");
            assertThat(server.calls().get(0)).containsEntry("numOfMsg", "16").containsEntry("pollingWaitSeconds", "2");
            assertThat(server.calls().get(1))
                    .containsEntry("Action", "BatchDeleteMessage")
                    .containsEntry("receiptHandle.2", "h2");
            assertThat(server.calls().get(2)).containsEntry("pollingWaitSeconds", "0");
        }
    }

    @Test
    void receiveWithJsonIncludesReceiptHandle() {
        try (var server = new FakeCmqServer(CmqCommandSupportTest::twoMessages)) {
            run(server, ENVIRONMENT, "", "receive", "q", "--max", "2", "--wait", "1", "--json");

            assertThat(out.toString().lines().findFirst().orElseThrow())
                    .contains("\"receiptHandle\":\"h1\"", "\"dequeueCount\":1");
        }
    }

    @Test
    void receiveShowsSourceOfDeadLetter() {
        var answer =
                "{\"code\":0,\"message\":\"\",\"requestId\":\"1\",\"msgInfoList\":[{\"msgBody\":\"poison\",\"msgId\":\"1\",\"receiptHandle\":\"h\",\"deadLetterSourceQueue\":\"orders\",\"deadLetterReason\":\"received"
                        + " 5 times\"}]}";
        try (var server = FakeCmqServer.answering(answer)) {
            run(server, ENVIRONMENT, "", "receive", "letters");
            assertThat(out.toString()).isEqualTo("poison\n");
            assertThat(err.toString()).isEqualTo("dead letter from queue orders: received 5 times\n");

            run(server, ENVIRONMENT, "", "receive", "letters", "--json");
            assertThat(out.toString())
                    .contains("\"deadLetterSourceQueue\":\"orders\"", "\"deadLetterReason\":\"received 5 times\"");
        }
    }

    @Test
    void receivedTextCannotControlTerminalButReachesPipeUnchanged() {
        var answer = OK + """
            ,"msgInfoList":[{"msgBody":"a\\tb\\nX\\r","msgType":"X","properties":{"X":"X"},
              "deadLetterSourceQueue":"X","deadLetterReason":"X"}]}""".replace("X", "\\u001b[2J\\u009b");
        try (var server = FakeCmqServer.answering(answer)) {
            run(server, ENVIRONMENT, "", "receive", "q");
            assertThat(out.toString()).isEqualTo("a\tb\n\033[2J\u009b\r\n");

            out.getBuffer().setLength(0);
            isTerminal = true;
            run(server, ENVIRONMENT, "", "receive", "q");
            run(server, ENVIRONMENT, "", "receive", "q", "--details");
            run(server, ENVIRONMENT, "", "receive", "q", "--json");

            assertThat(run(server, ENVIRONMENT, "", "receive", "q", "--output", "-"))
                    .isEqualTo(2);
            assertThat(out + "" + err)
                    .startsWith("a\tb\n\\u001b[2J\\u009b\\u000d\n")
                    .contains("msgType=\\u001b", "\"msgType\":")
                    .doesNotContain("\033", "\u009b", "\r");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        send q a --property n                   | expected NAME=VALUE
        send q a --property :int=1              | expected NAME=VALUE
        send q a --property n:date=1            | unknown type 'date'
        send q a --property n:byte=128          | from -128 to 127
        send q a --property n:int=1.5           | a whole number
        send q a --property n:float=1e39        | a decimal number
        send q a --property n:double=1d         | a decimal number
        send q a --property n:boolean=yes       | true or false
        send q a --property n:binary=%          | Base64
        send q a --property n=1 --property n=2  | given twice
        send q a --binary -                     | cannot be combined with a BODY
        send q --binary -                       | the body is empty
        receive q --json --details              | cannot be combined
        receive q --output - --json             | cannot be combined
        receive q --output f --max 2            | writes one message
        """)
    void invalidMessageOptionIsRejectedBeforeAnyCall(String words, String problem) {
        assertThat(run("http://127.0.0.1:1", ENVIRONMENT, "", words.split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains(problem);
    }

    @Test
    void errorResponsePrintsOneLineOnStderrAndExitsWithOne() {
        try (var server = FakeCmqServer.answering(
                "{\"code\":4440,\"message\":\"(10100)queue is not existed, or deleted\",\"requestId\":\"5\"}")) {
            int code = run(server, ENVIRONMENT, "", "queue", "show", "gone");

            assertThat(code).isEqualTo(1);
            assertThat(err.toString().lines())
                    .containsExactly("GetQueueAttributes rejected: code 4440, (10100)queue is not existed, or deleted,"
                            + " requestId 5; the queue does not exist: see 'quorummq queue list'");
            assertThat(out.toString()).isEmpty();
        }
    }

    @Test
    void repeatedCreateIsExplainedAfterTheTextOfCmq() {
        try (var server = FakeCmqServer.answering(
                "{\"code\":4460,\"message\":\"(10210)queue is already existed\",\"requestId\":\"5\"}")) {
            assertThat(run(server, ENVIRONMENT, "", "queue", "create", "orders"))
                    .isEqualTo(1);

            assertThat(err.toString()).contains("(10210)queue is already existed", "; the name is already in use");
        }
    }

    @Test
    void unreachableNodeIsReportedWithExitCodeOne() {
        int code = run("http://127.0.0.1:1", ENVIRONMENT, "", "queue", "list");

        assertThat(code).isEqualTo(1);
        assertThat(err.toString().lines()).singleElement().asString().contains("http://127.0.0.1:1");
    }

    @Test
    void invalidOptionExitsWithTwo() {
        assertThat(run("http://127.0.0.1:1", ENVIRONMENT, "", "receive", "q", "--wait", "31"))
                .isEqualTo(2);
        assertThat(err.toString()).contains("--wait=31, allowed: 0 to 30");

        assertThat(run("tcp://127.0.0.1:1", ENVIRONMENT, "", "queue", "list")).isEqualTo(2);
        assertThat(err.toString()).contains("endpoint=tcp://127.0.0.1:1");

        assertThat(run("http://127.0.0.1:1", ENVIRONMENT, "", "queue")).isEqualTo(2);
    }

    @Test
    void resolvesCredentialFromHomeOptionThenEnvironmentThenDefault() throws IOException {
        try (var server = FakeCmqServer.answering(OK + ",\"totalCount\":0,\"queueList\":[]}")) {
            assertThat(run(server, Map.of(), "", "queue", "list")).isEqualTo(2);
            assertThat(err.toString()).contains("QUORUMMQ_SECRET_ID").contains("--home");

            home("quorummq-data", FakeCmqServer.CREDENTIAL);
            assertThat(run(server, Map.of(), "", "queue", "list")).isZero();

            home("other", new Credential("AKIDother", "k"));
            var other = directory.resolve("other").toString();
            assertThat(run(server, ENVIRONMENT, "", "queue", "list", "--home", other))
                    .isEqualTo(1);
            assertThat(server.lastCall()).containsEntry("SecretId", "AKIDother");

            assertThat(run(server, Map.of("QUORUMMQ_SECRET_ID", "AKIDx"), "", "queue", "list"))
                    .isEqualTo(2);
            assertThat(err.toString()).contains("QUORUMMQ_SECRET_KEY is not set");
        }
    }

    private void home(String name, Credential credential) throws IOException {
        var etc = Files.createDirectories(directory.resolve(name).resolve("etc"));
        CredentialFile.create(etc.resolve("credential"), credential);
    }

    private static String twoMessages(Map<String, String> call) {
        if (!"BatchReceiveMessage".equals(call.get("Action"))) {
            return OK + "}";
        }
        if ("0".equals(call.get("pollingWaitSeconds"))) {
            return "{\"code\":7000,\"message\":\"(10200)no message\",\"requestId\":\"1\"}";
        }
        return OK + ",\"msgInfoList\":[" + message("one", "h1") + "," + message("two", "h2") + "]}";
    }

    private static String message(String body, String handle) {
        return "{\"msgBody\":\"" + body + "\",\"msgId\":\"1\",\"receiptHandle\":\"" + handle + "\",\"enqueueTime\":1,"
                + "\"firstDequeueTime\":2,\"nextVisibleTime\":3,\"dequeueCount\":1}";
    }

    private int run(FakeCmqServer server, Map<String, String> environment, String input, String... arguments) {
        return run(server.endpoint().toString(), environment, input, arguments);
    }

    private int run(String endpoint, Map<String, String> environment, String input, String... arguments) {
        var line = RootCommand.parser(command(arguments[0], environment, input), "")
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true));
        var rest = new String[arguments.length + 1];
        System.arraycopy(arguments, 1, rest, 0, arguments.length - 1);
        rest[arguments.length - 1] = "--endpoint";
        rest[arguments.length] = endpoint;
        return line.execute(rest);
    }

    private Object command(String name, Map<String, String> environment, String input) {
        var commands = new CmqCommandSupport(
                environment,
                directory,
                InstantSource.fixed(NOON),
                new Random(1),
                new Terminal(isTerminal, Poller.SYSTEM));
        return switch (name) {
            case "queue" ->
                new QueueCommand(commands, question -> {
                    asked.add(question);
                    return consent;
                });
            case "send" -> new SendCommand(commands, new ByteArrayInputStream(input.getBytes(UTF_8)));
            default -> new ReceiveCommand(commands, new PrintStream(OutputStream.nullOutputStream()));
        };
    }
}
