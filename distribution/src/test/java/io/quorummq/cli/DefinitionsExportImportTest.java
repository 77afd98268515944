/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import io.quorummq.queues.TestNode;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests exporting definitions from a real node and importing them into another. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DefinitionsExportImportTest {
    private static final String PERMISSIONS = """
        <security-settings><security-setting match="#">
          <permission type="send" roles="shop"/>
        </security-setting></security-settings></core>""";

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
    void tagsAndTheAttributesOfSqsQueuesSurviveAnExport(@TempDir Path directory) {
        var file = directory.resolve("tagged.json").toString();
        shell.out(
                "queue create tagged timedDeduplication=1 lateDeletes=true defaultDelaySeconds=1m visibilityTimeout=0",
                "tags={\"queue\":\"a b\"}");
        var before = shell.out("definitions export");
        shell.out("definitions export", file);
        shell.out(
                "queue set tagged timedDeduplication=0 lateDeletes=0 defaultDelaySeconds=none visibilityTimeout=5 tags=none");
        assertThat(shell.out("queue show tagged")).doesNotContain("a b");

        shell.out("definitions import", file);

        assertThat(shell.out("definitions export")).isEqualTo(before).contains("a b", "lateDeletes");
        assertThat(shell.out("queue show tagged")).contains("a b");
        shell.out("queue delete tagged");
    }

    @Test
    @Tag("slow")
    void importReproducesDefinitionsWithoutMessages(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("first.json"), "anybody could read this")
                .toString();
        try (var first = new TestNode(directory.resolve("first"), xml -> xml.replace("</core>", PERMISSIONS))) {
            var from = new CliRunner(first);
            setUp(from);
            assertThat(from.out("definitions export"))
                    .contains("com.acme.gr\\u00FCn", "region = 'north'", "acme.prices", "\"lastValueKey\"", "shop")
                    .doesNotContain("keyOfTheTillUser", "temporary");
            from.runExpecting(2, "definitions export --secrets");
            from.out("definitions export --secrets", file);
        }
        assertThat(Files.getPosixFilePermissions(Path.of(file)))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));

        try (var second = new TestNode(directory.resolve("second"), xml -> xml.replace("</core>", PERMISSIONS))) {
            var to = new CliRunner(second);
            var empty = to.out("definitions export");
            assertThat(to.out("definitions import --dry-run", file))
                    .contains("create queue orders", "create user till");
            assertThat(to.out("definitions export")).isEqualTo(empty);

            assertThat(to.out("definitions import", file)).doesNotContain("keyOfTheTillUser");

            var again = directory.resolve("second.json");
            to.out("definitions export --secrets", again.toString());
            assertThat(again).hasSameTextualContentAs(Path.of(file));
            assertThat(to.out("definitions import", file)).isEqualTo("nothing to change");
            assertThat(to.rows("queue list")).allMatch(queue -> queue.number("messages") == 0);
            assertThat(to.out("queue show orders"))
                    .containsPattern("visibilityTimeout +7")
                    .containsPattern("maxMsgSize +none")
                    .contains("\"maxReceiveCount\":3");
            assertThat(to.out("queue show parked"))
                    .containsPattern("orderedGroups +1")
                    .containsPattern("ackTimeoutSeconds +90")
                    .containsPattern("heldBackMsgNum +0")
                    .containsPattern("readAheadBlocked +0");
            assertThat(to.out("queue show north")).containsPattern("ackTimeoutSeconds +45");
            assertThat(to.out("subscription show routed all")).contains("eu.#");
            assertThat(to.out("subscription show eu/news.été all")).contains("com.acme.news");
            assertThat(to.out("queue show com.acme.news")).containsPattern("visibilityTimeout +9");
            assertThat(to.out("credential list --keys")).containsPattern("till ENC\\S+ roles=shop older-key=ENC");
            for (var key : List.of("keyOfTheTillUser1", "keyOfTheTillUser2")) {
                new JmsConnectionFactory("amqp://127.0.0.1:" + second.port(Port.AMQP))
                        .createContext("till", key)
                        .close();
            }
            importing(to, "'users':[{'secretId':'till','roles':['audit']}]").out("definitions import -");
            assertThat(to.out("credential list")).contains("till roles=audit");
        }
    }

    @Test
    void userWithFullAccessIsNotImportedAsAdministrator(@TempDir Path directory) throws IOException {
        String exported;
        try (var open = new TestNode(directory.resolve("open"), xml -> xml)) {
            var from = new CliRunner(open);
            from.out("credential add early --role=quorummq-full-access");
            exported = from.out("definitions export");
        }

        try (var secured = new TestNode(directory, xml -> xml.replace("</core>", PERMISSIONS))) {
            var to = new CliRunner(secured);
            var changes = to.withInput(exported).out("definitions import -");

            assertThat(to.out("credential list").lines().filter(line -> line.startsWith("early")))
                    .singleElement()
                    .asString()
                    .doesNotContain("quorummq-admin");
            assertThat(changes).contains("create user early");
            assertThat(to.withInput(exported).out("definitions import -")).isEqualTo("nothing to change");
        }
    }

    private static void setUp(CliRunner shell) {
        """
        queue create parked orderedGroups=1 ackTimeoutSeconds=90
        queue create orders visibilityTimeout=7 maxMsgSize=none deadLetterQueueName=parked policy=0 maxReceiveCount=3
        send orders hello
        topic create news maxMsgSize=2048
        topic create routed filterType=2
        topic create eu/news.été trace=1
        queue create com.acme.news visibilityTimeout=9
        subscription create eu/news.été all com.acme.news
        subscription create news fruit orders filterTag=apple filterTag=pear
        subscription create routed all orders bindingKey=eu.#
        credential add till --secret-key=keyOfTheTillUser1 --role shop
        credential set till --secret-key=keyOfTheTillUser2 --overlap
        """.lines().forEach(shell::out);
        try (var jms = shell.jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            for (var queue : List.of("com.acme.grün", "ORDERS", "news", "latest?last-value-key=k")) {
                jms.createProducer().send(jms.createQueue(queue), "hello");
            }
            jms.createSharedDurableConsumer(jms.createTopic("acme.prices"), "north", "region = 'north'");
        }
        shell.out("queue set north ackTimeoutSeconds=45");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        queues | {'queueName':'a','visibilityTimout':5}             | no member 'visibilityTimout'
        queues | {'queueName':'a','visibilityTimeout':43201}        | allowed: 0 to 43200
        queues | {'queueName':'a','visibilityTimeout':null}         | has no value
        queues | {'queueName':'a','trace':1,'trace':0}              | Duplicate
        queues | {'queueName':'a.*','visibilityTimeout':5}          | a valid name
        queues | {'queueName':'a','filter':'n = = 1'}               | a JMS selector
        queues | {'queueName':'quorummq.delay.1'}                   | the broker's internal names
        queues | {'queueName':'a'},{'queueName':'a'}                | already defined on line 2
        queues | {'queueName':'DLQ','exclusive':true}               | cannot be changed
        queues | {'queueName':'a','deadLetterPolicy':{'deadLetterQueue':'b','policy':0,'maxReceiveCount':1}} | queue b exists neither
        queues | {'queueName':'a','deadLetterPolicy':{'deadLetterQueue':'a','policy':0,'maxReceiveCount':1}} | nest
        subscriptions | {'topicName':'good','subscriptionName':'s','protocol':'queue','endpoint':'b'} | queue b exists neither
        subscriptions | {'topicName':'good','subscriptionName':'s','protocol':'queue','endpoint':'DLQ','bindingKey':['a']} | filters by routing keys
        users  | {'secretId':'few'}                                 | needs a grant
        users  | {'secretId':'a b'}                                 | is not allowed
        users  | {'secretId':'a','secretKey':unquotedKey}           | unquoted text
        queus  | {}                                                 | unknown member 'queus'
        """)
    void reportsErrorWithLineNumberAndChangesNothing(String section, String entries, String told) {
        var outcome = importing(shell, "'topics':[{'topicName':'good'}],\n'" + section + "':[" + entries + "]")
                .runExpecting(2, "definitions import -");

        assertThat(outcome.err()).contains("line 2: ", told).hasLineCount(1);
        assertThat(shell.out("topic list good")).isEmpty();
    }

    @Test
    void readsSupportedFormatInAnyEncodingAndRejectsOthers(@TempDir Path directory) throws IOException {
        var file = Files.writeString(
                directory.resolve("saved.json"),
                "// ours\r\n{\"format\":1,\"queues\":[{\"queueName\":\"süß\"},]}\r\n",
                StandardCharsets.UTF_16);

        assertThat(shell.out("definitions import", file.toString())).contains("create queue süß");
        assertThat(shell.withInput("{\"format\":2}")
                        .runExpecting(2, "definitions import -")
                        .err())
                .contains("format=2");
        assertThat(shell.withInput("{}").runExpecting(2, "definitions import -").err())
                .contains("is missing");
    }

    @Test
    void importPreservesObjectsAndAttributesNotInFile() {
        shell.out("queue create tuned visibilityTimeout=7 maxMsgSize=2048");
        shell.out("topic create tuned");
        shell.out("subscription create tuned s tuned filterTag=a");

        importing(shell, """
        'queues':[{'queueName':'tuned','visibilityTimeout':9.0}], 'users':[{'secretId':'keyless','roles':[]}],
        'subscriptions':[{'topicName':'tuned','subscriptionName':'s','filterTag':[]}]""").out("definitions import -");

        assertThat(shell.out("queue show tuned"))
                .containsPattern("visibilityTimeout +9")
                .containsPattern("maxMsgSize +2048");
        assertThat(shell.out("subscription show tuned s")).containsPattern("filterTag +\\[]");
        assertThat(shell.out("credential list")).contains("keyless", "AKIDqueues");
    }

    @Test
    void pushSubscriptionFromAnEarlierReleaseIsImportedWithoutMetadata() {
        shell.out("topic create earlier");
        shell.out("subscription create earlier hook http://127.0.0.1:" + node.port(Port.ADMIN) + "/");
        var export = shell.runExpecting(0, "definitions export").out();
        var earlier = export.replaceAll(",\\s*\"includeMetadata\": true", "");
        assertThat(earlier).isNotEqualTo(export);
        shell.out("subscription delete earlier hook");

        shell.withInput(earlier).out("definitions import -");

        assertThat(shell.out("subscription show earlier hook")).containsPattern("includeMetadata +0");
        shell.out("subscription delete earlier hook");
    }

    @Test
    void webhookTokenIsExportedOnlyWithSecretsAndSurvivesAnImportWithout(@TempDir Path directory) throws IOException {
        var origin = "http://127.0.0.1:" + node.port(Port.ADMIN);
        var url = origin + "/tokenInPath?tokenInQuery";
        var file = directory.resolve("secrets.json").toString();
        shell.out("topic create tokens");
        shell.out("subscription create tokens hook " + url + " filterTag=before");

        var export = shell.runExpecting(0, "definitions export").out();
        shell.runExpecting(0, "definitions export --secrets", file);

        assertThat(export).contains(origin + "/<hidden>").doesNotContain("tokenIn");
        assertThat(shell.withInput(export.replace("\"before\"", "\"after\"")).out("definitions import -"))
                .contains("changes made: 1");
        assertThat(shell.out("subscription show tokens hook")).contains(url, "after");
        var moved = shell.withInput(export.replace(origin + "/<hidden>", "http://127.0.0.1:1/<hidden>"));
        assertThat(moved.runExpecting(2, "definitions import -").err()).contains("export with --secrets");

        shell.out("subscription set tokens hook endpoint=" + origin + "/other");
        assertThat(shell.out("definitions import", file)).contains("endpoint=").doesNotContain("tokenIn");
        assertThat(shell.out("subscription show tokens hook")).contains(url);
        shell.out("subscription delete tokens hook");
        assertThat(shell.withInput(export)
                        .runExpecting(2, "definitions import -")
                        .err())
                .contains("export with --secrets");
    }

    @Test
    void rejectsSignedSubscriptionWithoutSignatureKey() {
        shell.out("topic create hooks");
        shell.out("subscription create hooks hook http://127.0.0.1:" + node.port(Port.ADMIN)
                + "/ signatureKey=k includeMetadata=0");
        var export = shell.runExpecting(0, "definitions export");
        assertThat(export.out()).contains("\"includeMetadata\": false");
        assertThat(export.err()).contains("hooks/hook");
        assertThat(shell.withInput(export.out()).out("definitions import -")).isEqualTo("nothing to change");
        shell.out("subscription delete hooks hook");

        assertThat(shell.withInput(export.out())
                        .runExpecting(2, "definitions import -")
                        .err())
                .contains("signatureKey");
        shell.withInput(export.out().replace("\"signed\": true", "\"signatureKey\": \"k\""))
                .out("definitions import -");
        assertThat(shell.out("definitions export")).isEqualTo(export.out().strip());
    }

    @Test
    @Tag("slow")
    void retentionThatExpiresMessagesRequiresYesOption() {
        shell.out("queue create aged");
        shell.out("send aged hello");
        node.restartAfter(Duration.ofHours(1));
        var importing = importing(shell, "'queues':[{'queueName':'aged','msgRetentionSeconds':60}]");

        assertThat(importing.runExpecting(2, "definitions import -").err()).contains("1 of its messages", "--yes");
        assertThat(importing.out("definitions import - --yes")).contains("changes made: 1");
    }

    @Test
    void exportWithEndpointIncludesUsers() {
        var export = "definitions export --endpoint http://127.0.0.1:" + node.port(Port.CMQ);

        assertThat(shell.out(export)).isEqualTo(shell.out("definitions export"));
        assertThat(shell.out(export + " --no-users")).contains("DLQ").doesNotContain("AKID");
    }

    private static CliRunner importing(CliRunner shell, String sections) {
        return shell.withInput(("{'format':1," + sections + "}").replace('\'', '"'));
    }
}
