/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.StoredKeys;
import io.quorummq.definitions.DefinitionsExporter;
import io.quorummq.queues.TestNode;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.jms.client.ActiveMQJMSContext;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands that manage users, tenants and the configuration through the URL of a node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RemoteAdministrationTest {

    private static final String PERMISSIONS = """
            <security-settings><security-setting match="#">
              <permission type="send" roles="shop"/>
            </security-setting></security-settings></core>""";

    private static final String TENANTS = """
            {"format": 1, "tenants": [
              {"tenantName": "acme", "maxQueues": 9, "maxRequestsPerSecond": 1,
               "queues": [
                 {"queueName": "orders", "retentionSeconds": 600, "deadLetterPolicy": {"queue": "parked", "maxAgeSeconds": 300}},
                 {"queueName": "parked"},
                 {"queueName": "com.acme.x", "deadLetterPolicy": {"queue": "DLQ", "maxReceiveCount": 3}},
                 {"queueName": "north", "kind": "subscription", "address": "eu.prices"}],
               "topics": [{"topicName": "news", "filterType": "routingKey"}, {"topicName": "eu.prices"}],
               "subscriptions": [
                 {"topicName": "news", "subscriptionName": "all", "protocol": "queue", "endpoint": "orders", "bindingKeys": ["#"]}],
               "users": [{"secretId": "till", "secretKey": "keyOfTheTillUser", "roles": ["shop"]}]},
              {"tenantName": "beta", "queues": [{"queueName": "jobs"}], "users": [{"secretId": "worker", "roles": []}]}
            ]}""";

    private TestNode node;
    private CliRunner shell;
    private String url;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = new TestNode(
                directory, xml -> TestNode.withRemoteConfiguration(xml).replace("</core>", PERMISSIONS));
        shell = new CliRunner(node);
        url = "--endpoint=" + node.cmqEndpoints().get(0);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> shell.run("tenant set default maxTopics=none").exitCode() == 0);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void credentialCommandsPrintTheSameAsWithAnInstanceDirectory() {
        shell.out("credential add o.p@x --secret-key=keyOfTheTestUser --role shop --near orders", url);
        shell.out("credential set o.p@x --secret-key=secondKeyOfTheUser --overlap --role=", url);
        assertThat(shell.out("credential list --keys"))
                .containsPattern("o.p@x ENC\\S+ roles= near=orders older-key=ENC");
        assertThat(shell.out("credential list", url).lines())
                .containsExactlyInAnyOrderElementsOf(
                        shell.out("credential list").lines().toList());
        assertThat(shell.rows("credential list", url))
                .containsExactlyInAnyOrderElementsOf(shell.rows("credential list"));
        shell.out("credential set o.p@x --near= --remove-older-key", url);
        assertThat(shell.out("credential list --keys")).containsPattern("(?m)^o.p@x ENC\\S+ roles=$");
        assertThat(isKeyOf("o.p@x", "secondKeyOfTheUser")).isTrue();

        assertThat(shell.runExpecting(2, "credential list --keys", url).err()).contains("does not disclose keys");
        assertThat(shell.runExpecting(2, "credential add o.p@x --role shop", url)
                        .err())
                .contains("already in use");
        shell.out("credential remove o.p@x", url);
        assertThat(shell.runExpecting(2, "credential remove o.p@x", url).err()).contains("does not exist");
    }

    private boolean isKeyOf(String user, String key) {
        return shell.rows("credential list --keys").stream()
                .anyMatch(row -> row.text("secretId").equals(user) && StoredKeys.matches(row.text("secretKey"), key));
    }

    @Test
    void statusIsReadThroughTheUrl() {
        assertThat(shell.out("cluster status", url)).contains("shard 0: leader n1");
        assertThat(shell.runExpecting(1, "cluster status --can-stop n1", url).out())
                .contains("cannot be stopped");
        assertThat(shell.runExpecting(1, "cluster status", "--endpoint=" + node.consoleUrl())
                        .err())
                .contains("not the REST API");
    }

    @Test
    void configurationIsAppliedAndRolledBack(@TempDir Path directory) throws IOException {
        var before = shell.out("config show --with-secrets", url);
        var file = Files.writeString(directory.resolve("live.xml"), before.replace("\"shop\"", "\"shop,grün\""))
                .toString();

        assertThat(shell.out("config diff", url, file))
                .isEqualTo(shell.out("config diff", file))
                .contains("shop,gr");
        assertThat(shell.out("config apply", url, file)).contains("Applied revision 1");
        assertThat(shell.out("config show")).contains("shop,gr&#252;n");
        shell.out("config rollback", url);
        assertThat(shell.out("config show --with-secrets")).isEqualTo(before);
        assertThat(shell.out("config history", url))
                .isEqualTo(shell.out("config history"))
                .contains("rollback to 0", "(REST API)");

        Files.writeString(Path.of(file), before.replace("type=\"send\"", "kind=\"send\""));
        assertThat(shell.runExpecting(2, "config apply", url, file).err()).contains("live.xml line");
        assertThat(shell.runExpecting(2, "config diff", url).err()).contains("requires a FILE");
    }

    @Test
    void oneFileCreatesChangesAndDeletesTenants() {
        assertThat(importing(TENANTS, "--dry-run")).contains("create tenant acme", "tenant acme: create queue orders");
        assertThat(shell.out("tenant list")).doesNotContain("acme");
        assertThat(importing(TENANTS)).doesNotContain("keyOfTheTillUser");
        assertThat(importing(TENANTS)).isEqualTo("nothing to change");
        assertThat(shell.out("tenant show acme")).containsPattern("maxQps +1\\b");
        assertThat(shell.out("credential list --keys")).containsPattern("till \\S+ roles=shop tenant=acme");
        assertThat(isKeyOf("till", "keyOfTheTillUser")).isTrue();
        var exported = shell.out("definitions export --all-tenants", url);
        assertThat(exported)
                .isEqualTo(shell.out("definitions export --all-tenants"))
                .contains("\"maxTimeToLive\": 300");
        assertThat(importing(exported, "--delete")).isEqualTo("nothing to change");

        shell.out("send jobs one --tenant beta");
        shell.out("send DLQ dead --tenant beta");
        await().until(() -> shell.rows("queue list --tenant beta").stream()
                        .mapToLong(queue -> queue.number("messages"))
                        .sum()
                == 2);
        var smaller = """
                {"format": 1, "tenants": [{"tenantName": "acme", "maxQps": "none", "queues": [{"queueName": "%s"}], "topics": [], "subscriptions": []}]}""";
        assertThat(shell.withInput(smaller.formatted("orders"))
                        .runExpecting(2, "definitions import - --delete --yes", url)
                        .err())
                .contains("queue orders: it refers to queue parked");
        var asking = shell.withInput(smaller.formatted("parked"));
        assertThat(asking.runExpecting(1, "definitions import - --delete", url).out())
                .contains(
                        "destructive: tenant beta: delete queue jobs with 1 message",
                        "destructive: delete tenant beta");
        asking.atTerminal(false).runExpecting(1, "definitions import - --delete", url);
        assertThat(shell.out("definitions export --all-tenants")).isEqualTo(exported);

        asking.atTerminal(true).out("definitions import - --delete", url);
        assertThat(shell.rows("tenant list").stream().map(row -> row.text("tenantName")))
                .containsExactly("acme", "default");
        assertThat(shell.rows("queue list --tenant acme").stream().map(row -> row.text("queueName")))
                .containsExactlyInAnyOrder("DLQ", "ExpiryQueue", "parked");
        assertThat(shell.rows("topic list --tenant acme")).isEmpty();
        assertThat(shell.out("credential list"))
                .as("the file has no list of acme's users")
                .contains("till")
                .doesNotContain("worker");
        assertThat(asking.out("definitions import - --delete", url)).isEqualTo("nothing to change");
    }

    @Test
    void deletingImportKeepsTheCallerAndIgnoresAnExportWithoutUsers() {
        shell.out("credential add extra --role=quorummq-full-access");
        assertThat(importing(shell.out("definitions export --no-users"), "--delete"))
                .isEqualTo("nothing to change");
        assertThat(importing(
                        "{\"format\": 1, \"users\": [{\"secretId\": \"next\", \"roles\": []}]}", "--delete", "--yes"))
                .contains("delete user extra")
                .doesNotContain(TestNode.CREDENTIAL.secretId());
        assertThat(shell.out("credential list")).contains("next").doesNotContain("extra");
    }

    @Test
    void deletingImportKeepsWhatTheConfigurationOrTheBrokerOwns(@TempDir Path directory) throws Exception {
        try (var other = new TestNode(directory, xml -> xml)) {
            var own = new CliRunner(other);
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> own.run("tenant create kept").exitCode() == 0);
            List.of("target", "grave", "unused").forEach(queue -> own.out("queue create " + queue));
            var settings = Files.writeString(
                    directory.resolve("live.xml"),
                    own.out("config show").replace("<address-settings>", """
<diverts><divert name="d"><address>in</address><forwarding-address>target</forwarding-address></divert></diverts>
<address-settings><address-setting match="in"><dead-letter-address>grave</dead-letter-address></address-setting>""").replace("</core>", """
<addresses><address name="in"><anycast><queue name="in"/></anycast></address>
<address name="prices"><multicast/></address>
<address name="kept.jobs"><anycast><queue name="kept.jobs"/></anycast></address></addresses></core>"""));
            own.out("config apply", settings.toString());
            try (var jms = own.jms(JMSContext.AUTO_ACKNOWLEDGE)) {
                jms.createSharedDurableConsumer(jms.createTopic("prices"), "reader")
                        .close();
                jms.createConsumer(jms.createTopic("news.#"));
                jms.createConsumer(jms.createTopic("watched"));
                jms.createSharedConsumer(jms.createTopic("shared"), "watchers");
                ((ActiveMQSession) ((ActiveMQJMSContext) jms).getUsedSession())
                        .getCoreSession()
                        .createQueue(QueueConfiguration.of("$sys.mqtt.retain.state")
                                .setRoutingType(RoutingType.ANYCAST)
                                .setAutoCreated(true));

                assertThat(own.withInput("{\"format\": 1, \"queues\": [], \"topics\": []}")
                                .out("definitions import - --delete --yes")
                                .lines())
                        .containsExactly("delete queue reader", "delete queue unused", "changes made: 2");
            }
            assertThat(own.withInput("{\"format\": 1, \"tenants\": []}")
                            .runExpecting(2, "definitions import - --delete --yes")
                            .err())
                    .contains("tenant kept: queue jobs: the tenant cannot be deleted");
        }
    }

    @Test
    void userWhoSeesOneTenantCannotExportAll() {
        shell.out("credential add AKIDshop --secret-key=keyOfTheTestUser --role shop");
        try (var client = node.cmq(new Credential("AKIDshop", "keyOfTheTestUser"))) {
            assertThatThrownBy(() -> DefinitionsExporter.ofAllTenants(client, null, false))
                    .hasMessageContaining("operator");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'tenants':[{'tenantName':'Big'}]                                  | line 1: tenant Big
            'tenants':[{'tenantName':'x','maxQps':0}]                         | maxQps=0
            'tenants':[{'tenantName':'x','maxQps':1,'maxRequestsPerSecond':2}] | given twice
            'tenants':[{'tenantName':'x','tenants':[]}]                       | no member 'tenants'
            'tenants':[{'tenantName':'x'},{'tenantName':'default','users':[{'secretId':'AKIDqueues','roles':[]}]}] | lock you out
            'tenants':[{'tenantName':'x'},{'tenantName':'x'}]                 | already defined
            'tenants':[{'tenantName':'x'}],'queues':[]                        | no other lists
            'tenants':[{'tenantName':'x','users':[{'secretId':'AKIDqueues'}]}] | the tenant default has a user
            'tenants':[{'tenantName':'x','users':[{'secretId':'u'}]},{'tenantName':'y','users':[{'secretId':'u'}]}] | the tenant x has a user
            """)
    void invalidFileCreatesNoTenant(String members, String error) {
        var file = ("{'format':1," + members + "}").replace('\'', '"');
        assertThat(shell.withInput(file)
                        .runExpecting(2, "definitions import -", url)
                        .err())
                .contains(error);
        assertThat(shell.rows("tenant list"))
                .noneMatch(row -> row.text("tenantName").equals("x"));
    }

    @Test
    void commandsAcceptTheNamesOfTheRestApi() {
        shell.out("queue create grave");
        shell.out(
                "queue create named maxMessages=2000000 retentionSeconds=none trace=true deadLetterPolicy.queue=grave deadLetterPolicy.maxAgeSeconds=400");
        assertThat(shell.out("queue show named"))
                .containsPattern("maxMsgHeapNum +2000000")
                .containsPattern("msgRetentionSeconds +none")
                .contains("\"maxTimeToLive\":400");
        shell.out("topic create keyed filterType=routingKey maxMessageBytes=2048");
        shell.out("subscription create keyed all named bindingKeys=a.# bindingKeys=b");
        assertThat(shell.out("subscription show keyed all")).contains("a.#, b");
        assertThat(shell.runExpecting(2, "queue set named maxMessageBytes=2048 maxMsgSize=4096")
                        .err())
                .contains("twice");
    }

    private String importing(String file, String... options) {
        return shell.withInput(file).out("definitions import - " + url, options);
    }
}
