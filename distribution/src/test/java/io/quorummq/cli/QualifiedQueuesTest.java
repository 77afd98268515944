/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqReply;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.queues.RequestLine;
import io.quorummq.queues.TestNode;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityRuntimeException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests HTTP callers and commands on queues that are multicast or not named after their address. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
final class QualifiedQueuesTest {
    private static final String ADDRESSES = """
            <address name="invoices"><anycast><queue name="invoices-queue"/></anycast></address>
            <address name="shop"><anycast><queue name="pack"/><queue name="ship"/></anycast></address>
            <address name="sorted"><anycast>
              <queue name="urgent"><filter string="AMQPriority > 6"/></queue><queue name="any"/>
            </anycast></address>
            <address name="news"><multicast>
              <queue name="archive"/><queue name="news"/><queue name="flash"><filter string="AMQPriority > 6"/></queue>
            </multicast></address>
            <address name="logs.#"><multicast>
              <queue name="all-logs"/><queue name="alarms"><filter string="AMQPriority > 6"/></queue>
            </multicast></address>
            <address name="work"><anycast><queue name="jobs"/><queue name="chores"/></anycast></address>
            <address name="bank"><anycast><queue name="desk"/><queue name="vault"/></anycast></address>
            <address name="audited"><anycast><queue name="shut" enabled="false"/><queue name="ledger"><filter string="AMQPriority > 0"/></queue></anycast></address>
            <address name="mill"><anycast><queue name="mill"/><queue name="saw"/></anycast></address>
            <address name="audit"><anycast><queue name="audit"/></anycast></address>
            <address name="forms"><anycast><queue name="inbox"/></anycast></address>
            <address name="memos"><multicast><queue name="memos"/></multicast></address>
            </addresses>
            <diverts><divert name="copy"><address>audited</address><forwarding-address>audit</forwarding-address></divert></diverts>
            <security-settings>
              <security-setting match="bank">
                <permission type="send" roles="clerk"/><permission type="consume" roles="clerk"/>
              </security-setting>
              <security-setting match="bank::vault">
                <permission type="send" roles="keeper"/><permission type="consume" roles="keeper"/>
              </security-setting>
              <security-setting match="bank.desk"><permission type="consume" roles="legacy"/></security-setting>
              <security-setting match="memos"><permission type="send" roles="clerk"/></security-setting>
              <security-setting match="memos::memos"><permission type="send" roles="keeper"/></security-setting>
              <security-setting match="yard">
                <permission type="createDurableQueue" roles="clerk"/><permission type="consume" roles="clerk"/>
              </security-setting>
            </security-settings>""";
    private static final String POLICY = """
            <broker-plugin class-name="io.quorummq.plugins.JsonSchemaPolicy"><property key="forms" value="%s"/></broker-plugin>
            </broker-plugins>""";
    private static final String SETTINGS = """
            <address-setting match="work">
              <dead-letter-address>DLQ</dead-letter-address>
              <auto-create-dead-letter-resources>true</auto-create-dead-letter-resources>
              <expiry-address>Expired</expiry-address>
              <auto-create-expiry-resources>true</auto-create-expiry-resources>
            </address-setting>
            <address-setting match="sorted"><send-to-dla-on-no-route>true</send-to-dla-on-no-route></address-setting>
            <address-setting match="Expired"><default-queue-routing-type>MULTICAST</default-queue-routing-type></address-setting>
            </address-settings>""";

    private TestNode node;
    private CmqClient cmq;
    private CliRunner shell;
    private RestUser rest;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        var schema = Files.writeString(directory.resolve("form.json"), "{\"type\": \"object\"}");
        node = new TestNode(
                directory,
                xml -> xml.replace("</addresses>", ADDRESSES)
                        .replace("</address-settings>", SETTINGS)
                        .replace("</broker-plugins>", POLICY.formatted(schema)));
        cmq = node.cmq();
        shell = new CliRunner(node);
        rest = new RestUser(node.port(Port.CMQ), TestNode.CREDENTIAL);
        shell.out("tenant create acme");
        for (var user : List.of(
                "clerk --role=clerk",
                "keeper --role=keeper",
                "legacy --role=legacy",
                "byAddress --send=bank --consume=bank",
                "byName --send=desk --consume=desk",
                "tenant --tenant=acme --role=quorummq-admin")) {
            shell.out("credential add AKID" + user + " --secret-key=keyOfTheTestUser");
        }
    }

    @AfterAll
    void stop() {
        cmq.close();
        node.close();
    }

    @ParameterizedTest
    @CsvSource({"invoices, invoices-queue", "shop, pack", "news, archive", "news, news", "'logs.#', all-logs"})
    void restAndCommandsUseTheQueueByItsName(String address, String queue) throws Exception {
        assertThat(rest.call("GET /queues").body()).contains('"' + queue + '"');
        assertThat(rest.call("GET /queues/" + queue).body()).contains("\"address\":\"" + address + '"');
        assertThat(rest.status("PATCH /queues/" + queue + " {\"visibilityTimeout\":77}"))
                .isEqualTo(204);
        assertThat(shell.out("queue show " + queue))
                .containsPattern("visibilityTimeout +77")
                .contains("kind");

        assertThat(rest.status("POST /queues/" + queue + "/messages one")).isEqualTo(201);
        shell.out("send " + queue + " two");

        assertThat(shell.out("receive " + queue + " --delete")).contains("one");
        assertDrains(queue, "two");
    }

    @Test
    void sendReachesOneQueueOfATopicAndPublishReachesAll() throws Exception {
        call("CreateQueue queueName=copies");
        call("Subscribe topicName=news subscriptionName=all protocol=queue endpoint=copies");
        try (var jms = shell.jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            var own = jms.createSharedDurableConsumer(jms.createTopic("news"), "private");

            call("SendMessage queueName=archive msgBody=sent");
            call("PublishMessage topicName=news msgBody=published");

            assertThat(rest.call("GET /queues").body()).doesNotContain("private", "quorummq.", "$");
            assertThat(rest.status("POST /queues/private/receive")).isEqualTo(409);
            assertThat(own.receiveBody(String.class, 10_000)).isEqualTo("published");
        }
        assertDrains("archive", "sent", "published");
        assertDrains("news", "published");
        assertDrains("copies", "published");
    }

    @Test
    void divertOfTheAddressCopiesTheMessage() {
        assertThatThrownBy(() -> call("SendMessage queueName=ledger msgBody=rejected priority=0"))
                .hasMessageContaining("filter is");
        assertThatThrownBy(() -> call("SendMessage queueName=shut msgBody=rejected"))
                .hasMessageContaining("this queue is disabled");
        call("SendMessage queueName=ledger msgBody=x");

        assertDrains("ledger", "x");
        assertDrains("audit", "x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"urgent", "flash", "alarms"})
    void messageThatTheFilterExcludesIsRejectedExceptFromTheCommand(String queue) {
        assertThatThrownBy(() -> call("SendMessage msgBody=low queueName=" + queue))
                .hasMessageContaining("filter is");
        call("SendMessage msgBody=high priority=9 queueName=" + queue);
        shell.out("send " + queue + " forced");

        assertDrains(queue, "high", "forced");
        assertDrains("any");
    }

    @Test
    void eachQueueHasItsOwnDeduplicationIds() {
        var send = "SendMessage deduplicationId=same queueName=";
        call(send + "pack msgBody=first");
        call(send + "ship msgBody=first");

        call("ClearQueue queueName=pack");
        call(send + "pack msgBody=second");
        call(send + "ship msgBody=second");

        assertDrains("pack", "second");
        assertDrains("ship", "first");
    }

    @Test
    void halfMessagesAndTracesStayWithTheirQueue() {
        call("SetQueueAttributes queueName=ship transaction=1 trace=1");
        for (var body : List.of("a", "b")) {
            var id = call("SendMessage queueName=ship transaction=1 msgBody=" + body)
                    .text("msgId");
            call("ConfirmTransaction queueName=ship state=commit msgId=" + id);
        }

        assertDrains("ship", "a", "b");
        await().untilAsserted(() -> assertThat(
                        call("QueryMessageTrace queueName=ship").members().toString())
                .containsIgnoringCase("delivered"));
    }

    @Test
    void limitsApplyToJmsProducersUnlessASiblingCouldGetTheMessage() {
        call("SetQueueAttributes queueName=invoices-queue maxMsgSize=1024");
        call("SetQueueAttributes queueName=urgent maxMsgSize=1024");
        var large = "x".repeat(2000);

        // The Artemis client would create a queue that is named after the address.
        try (var jms = new JmsConnectionFactory("amqp://127.0.0.1:" + node.port(Port.AMQP))
                .createContext(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey())) {
            for (var name : List.of("invoices", "sorted::urgent")) {
                assertThatThrownBy(() -> jms.createProducer().send(jms.createQueue(name), large), name)
                        .hasMessageContaining("1024");
            }
            jms.createProducer().send(jms.createQueue("sorted"), large);
        }

        assertDrains("any", large);
    }

    @Test
    void automaticQueuesWorkLikeDeclaredOnes() {
        call("SendMessage queueName=jobs msgBody=poison");
        var handle = call("ReceiveMessage queueName=jobs pollingWaitSeconds=10").text("receiptHandle");
        call("DeadLetterMessage queueName=jobs receiptHandle=" + handle);
        shell.out("queue redrive DLQ.work");
        assertDrains("jobs", "poison");

        var large = "x".repeat(600_000);
        call("SendMessage queueName=DLQ.work msgBody=" + large);
        assertDrains("DLQ.work", large);
        assertThat(cmq.queueAttributes("DLQ").join().activeMessages()).isZero();

        try (var jms = shell.jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            jms.createProducer().setTimeToLive(1).send(jms.createQueue("work::chores"), "late");
        }
        await().ignoreExceptions()
                .until(() -> cmq.queueAttributes("EXP.work").join().activeMessages() == 1);
        call("SendMessage queueName=EXP.work msgBody=sent");
        assertDrains("EXP.work", "late", "sent");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            SetQueueAttributes queueName=pack rewindSeconds=60,                                     pack is a queue of address shop
            SetQueueAttributes queueName=archive trace=1,                                           archive is a multicast queue
            SetQueueAttributes queueName=archive transaction=1,                                     archive is a multicast queue
            SetQueueAttributes queueName=audit deadLetterQueueName=pack policy=0 maxReceiveCount=1, pack is a queue of address shop
            SetQueueAttributes queueName=saw deadLetterQueueName=mill policy=0 maxReceiveCount=1,   saw is a queue of address mill
            Subscribe topicName=news subscriptionName=other protocol=queue endpoint=pack,           pack is a queue of address shop
            """)
    void unsupportedFeatureIsRejectedWithItsReason(String request, String reason) {
        assertThatThrownBy(() -> call(request)).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            clerk,     desk,  true
            clerk,     vault, false
            keeper,    desk,  false
            keeper,    vault, true
            byAddress, desk,  true
            byName,    desk,  false
            """)
    void permissionsAreThoseOfAJmsClient(String user, String queue, boolean allowed) throws Exception {
        try (var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE));
                var jms = factory.createContext("AKID" + user, "keyOfTheTestUser")) {
            var destination = jms.createQueue("bank::" + queue);
            assertThat(isAllowed(() -> jms.createProducer().send(destination, "x")))
                    .isEqualTo(allowed);
            assertThat(isAllowed(() -> jms.createConsumer(destination).close())).isEqualTo(allowed);
        }

        var caller = restOf(user);
        assertThat(caller.status("POST /queues/" + queue + "/messages x")).isEqualTo(allowed ? 201 : 403);
        for (var call : List.of("GET /queues/%s/messages", "POST /queues/%s/receive", "GET /queues/%s")) {
            assertThat(caller.status(call.formatted(queue))).as(call).isEqualTo(allowed ? 200 : 403);
        }
        assertThat(caller.status("POST /queues/" + queue + "/purge")).isEqualTo(allowed ? 204 : 403);
        assertThat(caller.status("DELETE /queues/" + queue)).isEqualTo(403);
        assertThat(caller.call("GET /queues").body().contains('"' + queue + '"'))
                .isEqualTo(allowed);
    }

    @Test
    void deprecatedSettingWithADotGrantsNothingOverHttp() throws Exception {
        try (var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE));
                var sessions = factory.getServerLocator().createSessionFactory();
                var core = sessions.createSession("AKIDlegacy", "keyOfTheTestUser", false, true, true, false, 0)) {
            core.createConsumer("desk").close();
        }

        assertThat(restOf("legacy").status("POST /queues/desk/receive")).isEqualTo(403);
    }

    @Test
    void moveNeedsThePermissionOfAMulticastQueueThatIsNamedAfterItsTopic() {
        assertThatThrownBy(() -> callAs("clerk", "MoveMessages queueName=desk targetQueue=memos all=1"))
                .hasMessageContainingAll("10461", "targetQueue");
    }

    @Test
    void queueGivesNoAccessToANamesakeAtAnotherAddress() throws Exception {
        call("CreateQueue queueName=salaries trace=1");
        var id = call("SendMessage queueName=salaries msgBody=x").text("msgId");
        var query = "QueryMessageTrace queueName=salaries";
        await().until(() -> call(query).members().toString().contains(id));
        call("DeleteQueue queueName=salaries");
        call("DeclareQueue queueName=salaries address=yard");

        assertThat(callAs("clerk", query).members().toString()).doesNotContain("msgId");
        assertThat(restOf("clerk").status("PUT /queues/salaries")).isEqualTo(403);
    }

    @Test
    void permissionForAnAddressDoesNotCaptureTheSendsToAnotherName() throws Exception {
        callAs("clerk", "DeclareQueue queueName=payments address=yard");
        try (var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE));
                var sessions = factory.getServerLocator().createSessionFactory();
                var core = sessions.createSession("AKIDclerk", "keyOfTheTestUser", false, true, true, false, 0)) {
            core.createQueue(QueueConfiguration.of("refunds").setAddress("yard").setRoutingType(RoutingType.ANYCAST));
        }

        assertThat(rest.status("POST /queues/payments/messages x")).isEqualTo(409);
        assertThat(rest.status("POST /queues/refunds/messages x")).isEqualTo(409);
    }

    @Test
    void nameInAnotherLetterCaseRemainsFree() throws Exception {
        assertThat(rest.status("POST /queues/Chores/messages x")).isEqualTo(404);
        assertThat(rest.status("PUT /queues/Chores")).isEqualTo(201);
    }

    @Test
    void messagePolicyOfTheAddressApplies() throws Exception {
        for (var send : List.of("SendMessage", "SendMessage deduplicationId=1", "PutMessage")) {
            assertThatThrownBy(() -> call(send + " queueName=inbox msgBody=[]"), send)
                    .hasMessageContaining("JsonSchemaPolicy");
        }
        try (var jms = shell.jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            assertThatThrownBy(() -> jms.createProducer().send(jms.createQueue("forms::inbox"), "[]"))
                    .hasMessageContaining("JsonSchemaPolicy");
        }
        assertThat(rest.status("POST /queues/inbox/messages {}")).isEqualTo(201);

        assertDrains("inbox", "{}");
    }

    @Test
    void acknowledgementTimeoutAloneCanBeImportedWithoutADeclaration(@TempDir Path directory) throws Exception {
        var file = directory.resolve("definitions.json");
        shell.out("queue set memos ackTimeoutSeconds=60");
        assertThat(rest.call("GET /queues/memos").body()).contains("\"ackTimeoutSeconds\":60");
        shell.out("definitions export", file.toString());
        Files.writeString(file, Files.readString(file).replace("memos", "notes"));

        shell.out("definitions import", file.toString());

        assertThat(shell.out("queue show notes")).containsPattern("ackTimeoutSeconds +60");
    }

    @Test
    void queueBelongsToTheTenantOfItsAddress() throws Exception {
        call("DeclareQueue tenant=acme queueName=own address=shop");
        var tenant = restOf("tenant");

        assertThat(tenant.call("GET /queues/own").body()).contains("\"address\":\"shop\"");
        assertThat(tenant.status("POST /queues/own/messages x")).isEqualTo(201);
        assertThat(tenant.status("POST /queues/pack/receive")).isEqualTo(404);
        assertThat(rest.status("POST /queues/acme.own/receive")).isEqualTo(404);
    }

    @Test
    void definitionsRestoreAttributes(@TempDir Path directory) throws Exception {
        var file = directory.resolve("definitions.json");
        call("DeclareQueue queueName=exported address=elsewhere");
        call("SetQueueAttributes queueName=exported visibilityTimeout=55");
        call("SetQueueAttributes queueName=flash visibilityTimeout=55");
        shell.out("definitions export", file.toString());
        call("DeleteQueue queueName=exported");
        call("SetQueueAttributes queueName=flash visibilityTimeout=5");

        shell.out("definitions import", file.toString());

        assertThat(rest.call("GET /queues/exported").body()).contains("elsewhere", "\"visibilityTimeout\":55");
        assertThat(rest.call("GET /queues/flash").body()).contains("\"visibilityTimeout\":55");
        Files.writeString(file, Files.readString(file).replace("flash", "undeclared"));
        assertThat(shell.runExpecting(2, "definitions import", file.toString()).err())
                .contains("undeclared is not declared");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void queueAndAttributesFollowTheAddressToAnotherShard() throws Exception {
        call("DeclareQueue queueName=moves address=zone");
        call("DeclareQueue queueName=z-stays address=home");
        var queues = List.of("moves", "z-stays");
        queues.forEach(queue -> call("SetQueueAttributes visibilityTimeout=99 queueName=" + queue));

        node.command("shard split --spread --yes --tenant=default --prefix=z");

        for (var queue : queues) {
            assertThat(rest.call("GET /queues/" + queue).body()).contains("\"visibilityTimeout\":99");
            abandonLongPoll(queue);
            assertThat(rest.status("POST /queues/" + queue + "/messages x")).isEqualTo(201);
            assertDrains(queue, "x");
            assertThat(rest.status("PUT /queues/" + queue)).isEqualTo(409);
            assertThat(rest.status("DELETE /queues/" + queue)).isEqualTo(204);
            assertThat(rest.status("POST /queues/" + queue + "/receive")).isEqualTo(404);
        }
    }

    private void abandonLongPoll(String queue) throws Exception {
        var login = TestNode.CREDENTIAL.secretId() + ":" + TestNode.CREDENTIAL.secretKey();
        try (var socket = new Socket("127.0.0.1", node.port(Port.CMQ))) {
            socket.getOutputStream()
                    .write(("POST /api/v1/queues/" + queue + "/receive?waitSeconds=30 HTTP/1.1\r\nHost: localhost\r\n"
                                    + "Authorization: Basic "
                                    + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)) + "\r\n\r\n")
                            .getBytes(UTF_8));
            await().until(() -> hasConsumer(queue));
        }
        await().atMost(Duration.ofSeconds(20)).until(() -> !hasConsumer(queue));
    }

    private boolean hasConsumer(String queue) {
        return call("DescribeQueues queueName=" + queue)
                .objects("queueList")
                .get(0)
                .get("consumers")
                .toString()
                .equals("1");
    }

    private static boolean isAllowed(Runnable operation) {
        return !(catchThrowable(operation::run) instanceof JMSSecurityRuntimeException);
    }

    private RestUser restOf(String user) {
        return new RestUser(node.port(Port.CMQ), new Credential("AKID" + user, "keyOfTheTestUser"));
    }

    private CmqReply call(String request) {
        return new RequestLine(request).sendWith(cmq);
    }

    private CmqReply callAs(String user, String request) {
        try (var client = node.cmq(new Credential("AKID" + user, "keyOfTheTestUser"))) {
            return new RequestLine(request).sendWith(client);
        }
    }

    private void assertDrains(String queue, String... expected) {
        var bodies = new ArrayList<String>();
        while (bodies.size() < expected.length) {
            var message = call("ReceiveMessage pollingWaitSeconds=10 queueName=" + queue);
            bodies.add(message.text("msgBody"));
            call("DeleteMessage queueName=" + queue + " receiptHandle=" + message.text("receiptHandle"));
        }
        assertThat(bodies).containsExactly(expected);
        assertThat(cmq.batchReceiveMessage(queue, 1, Duration.ZERO).join()).isEmpty();
    }
}
