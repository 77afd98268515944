/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.rest.json.JsonValues;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.MissingPrerequisite;
import jakarta.jms.JMSContext;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs unchanged Amazon SQS clients, including {@code docs/examples/sqs}, against a follower over HTTP and HTTPS. */
@LongGroup.Clients
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SqsClientsIT {
    private static final Path TOOLS = Path.of("/opt/sqs-clients");
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final String KEYTOOL =
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    private static final String PASSWORD = "changeit1";
    private static final String REGION = "eu-west-1";
    /** Long enough for Maven and npm to download the dependencies. */
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private static final Map<Scheme, String> ENDPOINTS = new EnumMap<>(Scheme.class);
    private static final Map<Scheme, Future<?>> TOFU_RUNS = new EnumMap<>(Scheme.class);

    private static Path directory;
    private static Path keyStore;
    private static Path certificate;
    private static LocalCluster cluster;
    private static LocalNode follower;
    private static Credential credential;
    private static CmqClient cmq;
    private static ExecutorService background;

    enum Scheme {
        HTTP,
        HTTPS;

        /** Returns the OpenTofu workspace, with which the names of its queues begin. */
        String workspace() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        TestPrerequisites.programs("mvn", "node", "npm");
        if (!Files.isDirectory(TOOLS)) {
            MissingPrerequisite.skipTest(TOOLS + " is not installed; run '.ci/install-tools clients'");
        }
        directory = temporary;
        copy(Path.of("..", "docs", "examples", "sqs"), "examples");
        copy(Path.of("src", "test", "clients", "sqs-jms"), "jms");
        createCertificate();
        startCluster();
        startOpenTofu();
    }

    private static void createCertificate() throws Exception {
        keyStore = TestKeyStore.create(directory, PASSWORD);
        var export = new ProcessBuilder(
                KEYTOOL,
                "-exportcert",
                "-rfc",
                "-alias",
                "server",
                "-keystore",
                keyStore.toString(),
                "-storepass",
                PASSWORD);
        certificate = Files.writeString(directory.resolve("server.pem"), run(export));
    }

    private static void startCluster() throws Exception {
        cluster = TestCluster.in(directory).create();
        var nodes = cluster.nodes();
        var firstHttpsPort = Port.CMQ.defaultNumber() + ReservedPorts.offset(nodes.size());
        for (var node : nodes) {
            new BrokerXmlEditor(node.home())
                    .replace("CmqBridge\">", """
                    $0<property key="https-port" value="%s"/>
                    <property key="key-store" value="%s"/><property key="key-store-password" value="%s"/>
                    """.formatted(firstHttpsPort + nodes.indexOf(node), keyStore, PASSWORD));
        }
        cluster.startAll();
        cluster.awaitHealthy(TestCluster.PATIENCE);
        credential = cluster.access().credential();
        follower = cluster.followers().getFirst();
        cmq = cluster.cmq(follower);
        ENDPOINTS.put(Scheme.HTTP, "http://" + follower.at(Port.CMQ));
        ENDPOINTS.put(Scheme.HTTPS, "https://localhost:" + (firstHttpsPort + nodes.indexOf(follower)));
    }

    @AfterAll
    static void stop() {
        if (background != null) {
            background.close();
        }
        if (cmq != null) {
            cmq.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    /** Makes each client create its queues itself. */
    @BeforeEach
    void deleteQueues() {
        for (var queue : List.of("orders", "celery", "steps.fifo", "requests", "replies")) {
            if (hasQueue(queue)) {
                cmq.deleteQueue(queue).join();
            }
        }
    }

    @AfterEach
    void assertNodeIsStillFollower() {
        assertThat(cluster.followers()).contains(follower);
    }

    @ParameterizedTest
    @EnumSource
    void boto3SendsReceivesAndDeletes(Scheme scheme) throws Exception {
        assertReceivedAndDeleted(run(client(scheme, "examples", tool("python"), "hello.py")), "Hello from boto3");
    }

    @ParameterizedTest
    @EnumSource
    void javaSdkSendsReceivesAndDeletes(Scheme scheme) throws Exception {
        assertReceivedAndDeleted(run(java(scheme, "examples/java", "Hello.java")), "Hello from Java");
    }

    @ParameterizedTest
    @EnumSource
    void nodeJsSdkSendsReceivesAndDeletes(Scheme scheme) throws Exception {
        if (!Files.exists(directory.resolve("examples/node/node_modules"))) {
            run(command("examples/node", "npm", "install", "--ignore-scripts", "--no-audit", "--no-fund"));
        }

        assertReceivedAndDeleted(run(client(scheme, "examples/node", "node", "hello.js")), "Hello from Node.js");
    }

    @ParameterizedTest
    @EnumSource
    void celeryWorkerRunsAndAcknowledgesTask(Scheme scheme) throws Exception {
        run(client(scheme, "examples", tool("python"), "tasks.py"));
        assertThat(messages("celery")).isOne();

        // The worker's long polls ignore AWS_CA_BUNDLE, and trust only the file that the module certifi names.
        var modules = Files.createTempDirectory(directory, "modules");
        Files.writeString(modules.resolve("certifi.py"), "def where() -> str: return '" + certificate + "'\n");
        var worker = client(scheme, "examples", tool("celery"), "--app=tasks", "worker", "--concurrency=1");
        worker.environment().put("PYTHONPATH", modules.toString());
        try (var running = new RunningExample(worker, directory, TIMEOUT)) {
            await().atMost(TestCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(running.lines(""))
                            .anyMatch(line -> line.endsWith("Received: Hello from Celery")));
            awaitEmptyQueue("celery");
        }
    }

    @ParameterizedTest
    @EnumSource
    void springListenerReceivesAndDeletesTheMessageOfSqsTemplate(Scheme scheme) throws Exception {
        var application = java(scheme, "examples/spring", "example.OrdersApplication");

        try (var running = new RunningExample(application, directory, TIMEOUT)) {
            running.awaitLines("Received: Hello from Spring");
            awaitEmptyQueue("orders");
        }
    }

    @ParameterizedTest
    @EnumSource
    void awsCliUsesFifoQueue(Scheme scheme) throws Exception {
        var url = aws(scheme, "create-queue --queue-name steps.fifo --attributes FifoQueue=true")
                .get("QueueUrl");
        assertThat(url).isEqualTo(ENDPOINTS.get(scheme) + "/000000000000/steps.fifo");
        var queue = " --queue-url " + url;

        var entry = " Id=%s,MessageBody=%s,MessageGroupId=customer-7,MessageDeduplicationId=%<s";
        var entries = entry.formatted("a", "first") + entry.formatted("b", "first") + entry.formatted("c", "second");
        var sent = aws(scheme, "send-message-batch --entries" + entries + queue);
        assertThat(JsonValues.objects(sent, "Successful")).hasSize(3);

        var received = JsonValues.objects(
                aws(scheme, "receive-message --max-number-of-messages 10 --wait-time-seconds 20" + queue), "Messages");
        assertThat(received).extracting("Body").containsExactly("first", "second");

        for (var message : received) {
            aws(scheme, "delete-message --receipt-handle=" + message.get("ReceiptHandle") + queue);
        }
        assertThat(messages("steps.fifo")).isZero();

        assertThat(hasQueue("steps.fifo")).isTrue();
        aws(scheme, "delete-queue" + queue);
        assertThat(hasQueue("steps.fifo")).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void amazonJmsLibraryUsesFifoQueueAndExchangesMessagesWithNativeJmsClient(Scheme scheme) throws Exception {
        var properties =
                Map.<String, Object>of("customer", "Zoë", "quantity", 3, "cents", 750L, "weight", 1.5, "urgent", true);
        var factory = new JmsConnectionFactory("amqp://" + follower.at(Port.AMQP));
        try (var jms =
                factory.createContext(credential.secretId(), credential.secretKey(), JMSContext.AUTO_ACKNOWLEDGE)) {
            var producer = jms.createProducer().setJMSCorrelationID("4711");
            properties.forEach(producer::setProperty);
            producer.send(jms.createQueue("requests"), "bolts");

            var output = run(java(scheme, "jms", "SqsJms.java"));

            assertThat(output.lines()).containsExactly("first of customer-7", "second of customer-7");
            var reply = jms.createConsumer(jms.createQueue("replies")).receive(TestCluster.PATIENCE.toMillis());
            assertThat(reply).isInstanceOf(TextMessage.class);
            assertThat(reply.getBody(String.class)).isEqualTo("echo of bolts");
            assertThat(reply.getJMSCorrelationID()).isEqualTo("4711");
            for (var property : properties.entrySet()) {
                assertThat(reply.getObjectProperty(property.getKey())).isEqualTo(property.getValue());
            }
        }
        awaitEmptyQueue("requests");
        awaitEmptyQueue("steps.fifo");
    }

    @ParameterizedTest
    @EnumSource
    @Order(Integer.MAX_VALUE)
    void openTofuCreatesChangesAndDestroysQueues(Scheme scheme) throws Exception {
        TOFU_RUNS.get(scheme).get();
    }

    /** Starts both runs at once, because the provider spends minutes waiting for SQS to become consistent. */
    private static void startOpenTofu() throws Exception {
        copy(Path.of("src", "test", "clients", "sqs-opentofu"), "tofu");
        Files.writeString(directory.resolve("tofu/mirror.tfrc"), """
                provider_installation {
                  filesystem_mirror {
                    path = "%s"
                  }
                }
                """.formatted(TOOLS.resolve("plugins")));
        aws(Scheme.HTTP, "create-queue --queue-name failed");
        tofu(Scheme.HTTP, "init");
        background = Executors.newVirtualThreadPerTaskExecutor();
        for (var scheme : Scheme.values()) {
            TOFU_RUNS.put(scheme, background.submit(() -> {
                applyChangeAndDestroy(scheme);
                return null;
            }));
        }
    }

    private static void applyChangeAndDestroy(Scheme scheme) throws Exception {
        assertThat(tofu(scheme, "apply -auto-approve")).contains("2 added, 0 changed, 0 destroyed");
        assertThat(tofu(scheme, "plan -detailed-exitcode")).contains("No changes.");
        assertStandardQueue(scheme, 60, 3, Map.of("team", "shop", "stage", "test"));

        assertThat(tofu(scheme, "apply -auto-approve -var changed=true")).contains("0 added, 2 changed, 0 destroyed");
        assertStandardQueue(scheme, 90, 5, Map.of("team", "billing"));

        assertThat(tofu(scheme, "destroy -auto-approve")).contains("2 destroyed");
        assertThat(hasQueue(scheme.workspace() + "-")).isFalse();
    }

    private static void assertStandardQueue(
            Scheme scheme, int visibilitySeconds, int receives, Map<String, String> tags) throws Exception {
        var queue = " --queue-url " + ENDPOINTS.get(scheme) + "/000000000000/" + scheme.workspace() + "-standard";
        var attributes = aws(scheme, "get-queue-attributes --attribute-names All --query Attributes" + queue);
        assertThat(attributes).containsEntry("VisibilityTimeout", Integer.toString(visibilitySeconds));
        assertThat(JsonValues.parse(attributes.get("RedrivePolicy").toString().getBytes(UTF_8)))
                .containsEntry("maxReceiveCount", receives)
                .containsEntry("deadLetterTargetArn", "arn:aws:sqs:" + REGION + ":000000000000:failed");
        assertThat(aws(scheme, "list-queue-tags" + queue)).containsEntry("Tags", tags);
    }

    private static void assertReceivedAndDeleted(String output, String body) {
        assertThat(output.lines()).containsExactly("Received: " + body);
        assertThat(messages("orders")).isZero();
    }

    /** Waits for less than the visibility timeout, after which a message that was not deleted is delivered again. */
    private static void awaitEmptyQueue(String queue) {
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(messages(queue)).isZero());
    }

    private static long messages(String queue) {
        var description = cmq.queueAttributes(queue).join();
        return description.activeMessages() + description.inactiveMessages();
    }

    private static boolean hasQueue(String searchWord) {
        var listed = cmq.call("DescribeQueues", Map.of("searchWord", searchWord));
        return !listed.join().objects("queueList").isEmpty();
    }

    private static String tofu(Scheme scheme, String arguments) throws Exception {
        var tofu = client(scheme, "tofu", (tool("tofu") + " " + arguments + " -no-color").split(" "));
        tofu.environment().putAll(Map.of("TF_CLI_CONFIG_FILE", "mirror.tfrc", "TF_WORKSPACE", scheme.workspace()));
        return run(tofu);
    }

    private static Map<String, Object> aws(Scheme scheme, String arguments) throws Exception {
        var output = run(client(scheme, "examples", (tool("aws") + " sqs " + arguments).split(" ")));
        return output.isBlank() ? Map.of() : JsonValues.parse(output.getBytes(UTF_8));
    }

    /** Builds a Maven project on first use, and returns the command that runs one of its classes or source files. */
    private static ProcessBuilder java(Scheme scheme, String project, String main) throws Exception {
        if (!Files.exists(directory.resolve(project).resolve("target"))) {
            // Uses the plugin versions of this build, so that Maven does not download a second version of each.
            run(command(
                    project,
                    "mvn",
                    "-B",
                    "-q",
                    "-Dmaven-compiler-plugin.version=3.16.0",
                    "-Dmaven-resources-plugin.version=3.5.0",
                    "compile",
                    "dependency:copy-dependencies"));
        }
        return client(
                scheme,
                project,
                JAVA,
                "-Djavax.net.ssl.trustStore=" + keyStore,
                "-Djavax.net.ssl.trustStorePassword=" + PASSWORD,
                "-cp",
                "target/classes:target/dependency/*",
                main);
    }

    /** Returns a command that has the follower as its endpoint, and none of the machine's AWS or proxy settings. */
    private static ProcessBuilder client(Scheme scheme, String workingDirectory, String... words) {
        var builder = command(workingDirectory, words);
        var environment = builder.environment();
        environment.keySet().removeIf(name -> name.matches("(?i)(AWS|TF|CELERY)_.*|.*_PROXY"));
        environment.put("AWS_ENDPOINT_URL", ENDPOINTS.get(scheme));
        environment.put("AWS_ACCESS_KEY_ID", credential.secretId());
        environment.put("AWS_SECRET_ACCESS_KEY", credential.secretKey());
        environment.put("AWS_REGION", REGION);
        environment.put("AWS_DEFAULT_REGION", REGION); // boto3 does not read AWS_REGION.
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        environment.put("AWS_CONFIG_FILE", directory.resolve("absent").toString());
        environment.put(
                "AWS_SHARED_CREDENTIALS_FILE", directory.resolve("absent").toString());
        environment.put("AWS_CA_BUNDLE", certificate.toString());
        environment.put("NODE_EXTRA_CA_CERTS", certificate.toString());
        return builder;
    }

    private static ProcessBuilder command(String workingDirectory, String... words) {
        var builder = new ProcessBuilder(words)
                .directory(directory.resolve(workingDirectory).toFile());
        builder.environment()
                .merge(
                        "JAVA_TOOL_OPTIONS",
                        DistributionLauncher.SHORT_LIVED,
                        (inherited, added) -> inherited + " " + added);
        return builder;
    }

    /** Runs a command that must succeed, and returns its standard output. */
    private static String run(ProcessBuilder command) throws Exception {
        var outcome = DistributionLauncher.run(command, directory, TIMEOUT);
        assertThat(outcome.exitCode())
                .as("%s: %s%s", command.command(), outcome.out(), outcome.err())
                .isZero();
        return outcome.out();
    }

    private static String tool(String name) {
        return TOOLS.resolve("bin").resolve(name).toString();
    }

    /** Copies sources, without the files that running them in the checkout has left behind. */
    private static void copy(Path source, String target) throws IOException {
        try (var paths = Files.walk(source)) {
            for (var path : paths.map(source::relativize).toList()) {
                if (!path.toString().matches("(.*/)?(target|node_modules)(/.*)?")) {
                    Files.copy(source.resolve(path), directory.resolve(target).resolve(path));
                }
            }
        }
    }
}
