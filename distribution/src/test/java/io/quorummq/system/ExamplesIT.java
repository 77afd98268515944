/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestPrerequisites.PYTHON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs copies of the programs in {@code docs/examples} against one node, with the commands of the manual. */
@LongGroup.Clients
final class ExamplesIT {
    private static final Path DOCS = Path.of("..", "docs");
    /** Long enough for Maven and npm to download the dependencies. */
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    /** Reduces the CPU time of Maven and of the Java examples, which run for only a few seconds. */
    private static final String JAVA_OPTIONS = DistributionLauncher.SHORT_LIVED;

    private static final Credential APPLICATION = new Credential("AKIDexamples", "keyOfTheExamples");

    private static Path directory;
    private static SingleNodeCluster node;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        copyExamples();
        node = SingleNodeCluster.in(directory);
        node.configure("protocols=CORE,[A-Z,]+;", "protocols=CORE,AMQP,STOMP,MQTT;");
        node.start();
        try (var cmq = node.cmq()) {
            for (var queue : List.of("orders", "failover.go")) {
                cmq.createQueue(queue, Map.of()).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        }
        addApplicationUser();
    }

    /** Creates the restricted user of the manual, which may also use the queues of {@link FailoverPair}. */
    private static void addApplicationUser() throws Exception {
        var words = new ArrayList<>(List.of(
                "credential",
                "add",
                APPLICATION.secretId(),
                "--secret-key=" + APPLICATION.secretKey(),
                "--send=failover.*",
                "--consume=failover.*"));
        Pattern.compile("(--send|--consume) '?([\\w.#*-]+)")
                .matcher(read(DOCS.resolve("clients/overview.md")))
                .results()
                .forEach(option -> words.add(option.group(1) + "=" + option.group(2)));
        var added = node.command(words.toArray(String[]::new));
        assertThat(added.exitCode()).as(added.err()).isZero();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void purgeQueue() throws Exception {
        try (var cmq = node.cmq()) {
            cmq.callAndWait("PurgeQueue", Map.of("queueName", "orders"));
        }
    }

    @ParameterizedTest
    @CsvSource({"spring-boot, Spring Boot", "spring-amqp, Spring AMQP"})
    void springReceivesTheMessageSentFromPython(String example, String name) throws Exception {
        TestPrerequisites.pythonModules("proton");
        TestPrerequisites.programs("mvn");
        run("python", PYTHON, "send.py");

        // Uses the plugin versions of this build, so that Maven does not download a second version of each.
        var maven = command(
                example,
                "mvn",
                "-B",
                "-ntp",
                "-Dmaven-compiler-plugin.version=3.16.0",
                "-Dmaven-resources-plugin.version=3.5.0",
                "spring-boot:run");
        try (var application = new RunningExample(maven, directory, TIMEOUT)) {
            application.awaitLines("Received: Hello from Python", "Received: Hello from " + name);
            // The listener prints before it acknowledges. Killing it in between would redeliver to the next test.
            awaitEmptyQueue("orders");
        }
    }

    @Test
    void pythonSendsAndReceives() throws Exception {
        TestPrerequisites.pythonModules("proton");

        assertThat(run("python", PYTHON, "send.py")).contains("Sent: Hello from Python");
        assertReceivedAndAcknowledged(run("python", PYTHON, "receive.py"), "Hello from Python");
    }

    @Test
    void nodeJsSendsAndReceives() throws Exception {
        installRhea();

        assertReceivedAndAcknowledged(run("nodejs", "node", "hello.js"), "Hello from Node.js");
    }

    @Test
    void durableSubscribersGetWhatWasPublishedWhileTheyWereStopped() throws Exception {
        TestPrerequisites.pythonModules("proton");
        installRhea();
        try (var python = launch("python", PYTHON, "subscribe.py");
                var nodeJs = launch("nodejs", "node", "subscribe.js")) {
            python.awaitLines("Subscribed");
            nodeJs.awaitLines("Subscribed");
        }

        run("python", PYTHON, "publish.py");
        run("nodejs", "node", "publish.js");

        try (var python = launch("python", PYTHON, "subscribe.py");
                var nodeJs = launch("nodejs", "node", "subscribe.js")) {
            python.awaitLines("Received: News from Python", "Received: News from Node.js");
            nodeJs.awaitLines("Received: News from Python", "Received: News from Node.js");
        }
    }

    /** The languages share one test, so that the node restarts only once. */
    @Test
    void failoverExamplesResendAndContinueAfterTheLossOfTheirNode() throws Exception {
        TestPrerequisites.pythonModules("proton");
        TestPrerequisites.programs("go");
        installRhea();
        run("go", "go", "build", "-o", "example", "main.go");
        var go = directory.resolve("examples/go/example").toString();

        try (var python = new FailoverPair("python", Port.AMQP, role -> List.of(PYTHON, "failover_" + role + ".py"));
                var nodeJs =
                        new FailoverPair("nodejs", Port.AMQP, role -> List.of("node", "failover-" + role + ".js"));
                var golang = new FailoverPair("go", Port.CMQ, role -> List.of(go, role))) {
            var pairs = List.of(python, nodeJs, golang);
            for (var pair : pairs) {
                pair.assertMovesToTheNextNodeWithoutLossOrDuplicate();
            }

            node.kill();
            try {
                for (var pair : pairs) {
                    pair.sender.type("during the outage");
                }
            } finally {
                node.start();
            }

            for (var pair : pairs) {
                pair.awaitDelivery("during the outage");
                pair.sender.finish();
            }
        }
    }

    @Test
    void jmsSendsAndReceives() throws Exception {
        assertReceivedAndAcknowledged(runJava("jms"), "Hello from JMS");
    }

    @Test
    void cmqSdkSendsAndReceives() throws Exception {
        assertReceivedAndAcknowledged(runJava("cmq-sdk"), "Hello from the CMQ SDK");
    }

    @Test
    void stompSendsAndReceives() throws Exception {
        TestPrerequisites.pythonModules("stomp");

        assertReceivedAndAcknowledged(run("stomp", PYTHON, "hello.py"), "Hello from STOMP");
    }

    @Test
    void mqttPublishesAndReceives() throws Exception {
        TestPrerequisites.pythonModules("paho.mqtt.client");

        assertThat(run("mqtt", PYTHON, "hello.py")).contains("Received: Hello from MQTT");
    }

    @Test
    void clientGeneratedFromTheOpenApiDocumentSendsReceivesExtendsAndDeletes() throws Exception {
        var api = "http://127.0.0.1:" + node.port(Port.CMQ) + "/api/v1";
        var output = directory.resolve("generated");
        var generator = ExternalClientProgram.ofJars("openapi", directory)
                .run(
                        List.of(),
                        "org.openapitools.codegen.OpenAPIGenerator",
                        "generate",
                        "--input-spec=" + api + "/openapi.json",
                        "--generator-name=java",
                        "--library=native",
                        "--additional-properties=useJakartaEe=true",
                        "--global-property=apiTests=false,modelTests=false,apiDocs=false,modelDocs=false",
                        "--output=" + output);
        assertThat(generator.exitCode()).as(generator.out() + generator.err()).isZero();

        try (var files = Files.walk(output.resolve("src/main/java"))) {
            var outcome = ExternalClientProgram.compiled(
                            "openapi",
                            directory,
                            files.filter(Files::isRegularFile).toList())
                    .run(
                            List.of(),
                            "GeneratedClient",
                            api,
                            node.credential().secretId(),
                            node.credential().secretKey());

            assertThat(outcome.out().lines())
                    .as(outcome.err())
                    .containsExactly(
                            "received hello 4711 {items=3}, same id: true",
                            "extended: true",
                            "left: 0",
                            "second delete: 410",
                            "received {\"a\": 1}",
                            "received /wA=");
        }
    }

    private static void assertReceivedAndAcknowledged(String output, String body) {
        assertThat(output).contains("Received: " + body);
        awaitEmptyQueue("orders");
    }

    private static void awaitEmptyQueue(String queue) {
        await().atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(describeQueue(queue)).contains("\"messages\": 0,"));
    }

    private static String describeQueue(String queue) throws Exception {
        return run("http-api", PYTHON, "call.py", "DescribeQueues", "queueName=" + queue);
    }

    private static void installRhea() throws Exception {
        TestPrerequisites.programs("node", "npm");
        if (!Files.exists(directory.resolve("examples/nodejs/node_modules/rhea"))) {
            run("nodejs", "npm", "install", "--ignore-scripts", "--no-audit", "--no-fund");
        }
    }

    private static RunningExample launch(String example, String... arguments) throws IOException {
        return new RunningExample(command(example, arguments), directory, TestCluster.PATIENCE);
    }

    private static String runJava(String example) throws Exception {
        TestPrerequisites.programs("mvn");
        run(example, "mvn", "-B", "-q", "dependency:copy-dependencies");
        var java = Path.of(System.getProperty("java.home"), "bin", "java");
        return run(example, java.toString(), "-cp", "target/dependency/*", "Hello.java");
    }

    /** Runs a command that must succeed in the directory of an example, and returns its standard output. */
    private static String run(String example, String... arguments) throws Exception {
        var outcome = DistributionLauncher.run(command(example, arguments), directory, TIMEOUT);
        assertThat(outcome.exitCode()).as(outcome.out() + outcome.err()).isZero();
        return outcome.out();
    }

    private static ProcessBuilder command(String example, String... arguments) {
        var workingDirectory = directory.resolve("examples").resolve(example);
        var builder = new ProcessBuilder(arguments).directory(workingDirectory.toFile());
        var environment = builder.environment();
        environment.merge("JAVA_TOOL_OPTIONS", JAVA_OPTIONS, (inherited, added) -> inherited + " " + added);
        environment.put("QUORUMMQ_HOST", "127.0.0.1");
        var login = example.equals("http-api") ? node.credential() : APPLICATION;
        environment.put("QUORUMMQ_SECRET_ID", login.secretId());
        environment.put("QUORUMMQ_SECRET_KEY", login.secretKey());
        for (var port : List.of(Port.AMQP, Port.CORE, Port.CMQ)) {
            environment.put("QUORUMMQ_" + port.name() + "_PORT", Integer.toString(node.port(port)));
        }
        return builder;
    }

    private static void copyExamples() throws IOException {
        try (var paths = Files.walk(DOCS.resolve("examples"))) {
            for (var path : paths.toList()) {
                Files.copy(path, directory.resolve(DOCS.relativize(path)));
            }
        }
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8);
    }

    /** The failover sender and receiver of one language. Their first node is a proxy, and their second the real one. */
    private static final class FailoverPair implements AutoCloseable {
        private final String queue;
        private final LossyProxy senderNode;
        private final LossyProxy receiverNode;
        private final RunningExample sender;
        private final RunningExample receiver;

        FailoverPair(String example, Port port, Function<String, List<String>> programOfRole) throws IOException {
            queue = "failover." + example;
            senderNode = new LossyProxy(node.port(port));
            receiverNode = new LossyProxy(node.port(port));
            sender = start(example, programOfRole.apply("send"), senderNode, port);
            receiver = start(example, programOfRole.apply("receive"), receiverNode, port);
        }

        private RunningExample start(String example, List<String> program, LossyProxy first, Port port)
                throws IOException {
            var scheme = port == Port.CMQ ? "http://" : "";
            var words = new ArrayList<>(program);
            words.addAll(List.of(queue, scheme + first.at(), scheme + node.at(port)));
            return launch(example, words.toArray(String[]::new));
        }

        void assertMovesToTheNextNodeWithoutLossOrDuplicate() throws IOException {
            sender.type("before");
            awaitDelivery("before");

            senderNode.dropResponses();
            sender.type("unconfirmed");
            receiver.awaitLines("Received: unconfirmed");
            awaitEmptyQueue(queue);
            assertThat(sender.lines("Confirmed")).containsExactly("Confirmed: before");
            receiverNode.fail();
            senderNode.fail();

            sender.awaitLines("Confirmed: unconfirmed");
            sender.type("after");
            awaitDelivery("after");
            awaitEmptyQueue(queue);
            assertThat(receiver.lines("Received"))
                    .as(queue)
                    .containsExactly("Received: before", "Received: unconfirmed", "Received: after");
        }

        void awaitDelivery(String body) {
            sender.awaitLines("Confirmed: " + body);
            receiver.awaitLines("Received: " + body);
        }

        @Override
        public void close() throws IOException {
            sender.close();
            receiver.close();
            senderNode.close();
            receiverNode.close();
        }
    }
}
