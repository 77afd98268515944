/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.OPERATOR;
import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cli.SpreadTenant;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.StompTestClient;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests splits, moved logins, clears and new tenants while messages and the state of clients are on other shards. */
@Tag("slow")
final class SpreadChangesTest {
    private static final Credential APP = new Credential("AKIDapp", "keyOfTheTestUser");
    private static final Credential MALL = new Credential("AKIDmall", "keyOfTheTestUser");

    private static ShardedCluster cluster;

    /** The names that begin with m are on shard 1, and those that end in .full have room for one message. */
    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = new ShardedCluster(directory, 1, 1);
        var brokerXml = new BrokerXmlEditor(cluster.home("n1").directory());
        brokerXml.replace("protocols=CORE,AMQP", "$0,MQTT,STOMP,OPENWIRE");
        brokerXml.replace(
                "</address-settings>",
                "<address-setting match='*.full'><max-size-bytes>1</max-size-bytes>"
                        + "<address-full-policy>FAIL</address-full-policy></address-setting>$0");
        cluster.start("n1");
        SpreadTenant.splitOff(cluster, "default", "m");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"clear", "purge", "delete"})
    void messagesInAnOutboxDoNotOutliveTheirQueue(String operation) throws Exception {
        var queue = "m-" + operation + ".full";
        run("queue create " + queue);
        run("send " + queue + " old");
        sendUnchecked(queue, IntStream.range(0, 600).mapToObj(n -> "old").toArray(String[]::new));
        awaitStalled(queue);

        run("queue " + operation + " " + queue);
        assertThat(run("shard outboxes")).doesNotContain(queue);
        send(OPERATOR, queue, "new");

        assertThat(take(queue)).isEqualTo("new");
    }

    @Test
    void operatorListsAndDiscardsTheMessagesOfAnOutbox() throws Exception {
        run("queue create m-discard.full");
        run("send m-discard.full stored");
        sendUnchecked("m-discard.full", "unwanted", "wanted");
        awaitStalled("m-discard.full");

        assertThat(run("shard outbox m-discard.full --from=0").lines().skip(1))
                .hasSize(2)
                .allMatch(line -> line.endsWith(OPERATOR.secretId()));
        assertThat(run("shard discard m-discard.full --from=0 --count=1")).contains("Discarded 1 message");
        assertThat(run("shard discard m-mistyped --from=0 --count=1"))
                .contains("Discarded 0 messages", "no messages are waiting for m-mistyped on shard 0");
        assertThat(failure("shard discard m-discard.full --from=99 --count=1")).contains("there is no shard 99");

        assertThat(List.of(take("m-discard.full"), take("m-discard.full"))).containsExactly("stored", "wanted");
    }

    @Test
    void topicIsNotSplitOffWhileItsCopiesWait() throws Exception {
        run("queue create m-copies.full");
        run("topic create news");
        run("subscription create news all m-copies.full");
        List.of("first", "second").forEach(body -> run("publish news " + body));
        awaitStalled("m-copies.full");

        assertThat(failure("shard split --tenant=default --prefix=news --yes")).contains("would overtake them");

        assertThat(List.of(take("m-copies.full"), take("m-copies.full"))).containsExactly("first", "second");
        await().atMost(PATIENCE).untilAsserted(() -> run("shard split --tenant=default --prefix=news --dry-run"));
    }

    @Test
    void loginDoesNotLeaveItsMqttSessionBehind() throws Exception {
        run("credential add AKIDdevice --secret-key=keyOfTheTestUser --role=quorummq-full-access --near=sensors");
        connectMqtt(false);

        assertThat(failure("shard split --tenant=default --prefix=sensors"))
                .contains("MQTT sessions", "AKIDdevice", "--yes")
                .doesNotContain("--near");
        assertThat(failure("credential set AKIDdevice --near=m")).contains("MQTT sessions", "--yes");
        run("credential set AKIDdevice --near=sensors.a");

        connectMqtt(true);
        run("shard split --tenant=default --prefix=sensors --dry-run");
        connectMqtt(false);
        run("tenant create plant --shard=0");
        run("credential set AKIDdevice --near=plant.a");
        assertThat(failure("shard split --tenant=plant")).contains("MQTT sessions", "AKIDdevice");
        run("credential set AKIDdevice --near=m --yes");
    }

    @Test
    void loginDoesNotLeaveItsPreparedTransactionBehind() throws Exception {
        run("credential add AKIDapp --secret-key=keyOfTheTestUser --role=quorummq-full-access");
        var xid = new XidImpl(new byte[] {1}, 1, new byte[] {2});
        try (var factory = new ActiveMQXAConnectionFactory("tcp://127.0.0.1:" + cluster.port("n1", Port.CORE));
                var connection = factory.createXAConnection(APP.secretId(), APP.secretKey())) {
            var session = connection.createXASession();
            var resource = session.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            session.createProducer(session.createQueue("m-xa")).send(session.createTextMessage("prepared"));
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);

            assertThat(failure("credential set AKIDapp --near=m")).contains("prepared XA transaction");
            resource.commit(xid, false);
        }

        run("credential set AKIDapp --near=m");
        assertThat(take("m-xa")).isEqualTo("prepared");
    }

    @Test
    void operatorSeesAndResolvesBranchesThatAreInDoubt() throws Exception {
        send(OPERATOR, "m-doubt", "deleted", "first of two", "second of two");
        try (var connection = SplitTenant.xa(cluster, OPERATOR)) {
            var session = connection.createXASession();
            var resource = session.getXAResource();
            var consumer = session.createConsumer(session.createQueue("m-doubt"));
            for (var count = 1; count <= 2; count++) {
                var xid = SplitTenant.xid("of " + count);
                resource.start(xid, XAResource.TMNOFLAGS);
                for (var i = 0; i < count; i++) {
                    assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
                }
                resource.end(xid, XAResource.TMSUCCESS);
                resource.prepare(xid);
            }
            consumer.close();
            var ofOne = "shard resolve " + awaitBranch("1 message") + " --on=1";
            var ofTwo = "shard resolve " + awaitBranch("2 messages") + " --on=1";
            assertThat(cluster.metrics("n1")).contains("quorummq_remote_branches_in_doubt 2.0");
            assertThat(failure(ofOne + " --yes")).contains("--commit and --rollback");
            assertThat(failure(ofOne + " --commit")).contains("lost", "--yes");

            assertThat(run(ofOne + " --commit --yes")).contains("Committed branch");
            assertThat(run(ofTwo + " --rollback --yes")).contains("Rolled back branch");

            assertThat(failure(ofOne + " --rollback --yes")).contains("is not in doubt on shard 1");
            assertThat(run("cluster status")).doesNotContain("in doubt");
            assertThatThrownBy(() -> resource.rollback(SplitTenant.xid("of 1")))
                    .hasFieldOrPropertyWithValue("errorCode", XAException.XA_HEURMIX);
            assertThatThrownBy(() -> resource.commit(SplitTenant.xid("of 2"), false))
                    .hasFieldOrPropertyWithValue("errorCode", XAException.XA_HEURMIX);
            resource.forget(SplitTenant.xid("of 1"));
            resource.forget(SplitTenant.xid("of 2"));
        }

        assertThat(List.of(take("m-doubt"), take("m-doubt"))).containsExactly("first of two", "second of two");
    }

    private static String awaitBranch(String blocked) {
        var warning = Pattern.compile("warning: n1: transaction branch (\\S+) on shard 1 .* blocks " + blocked + ";");
        return await().atMost(PATIENCE)
                .until(() -> warning.matcher(run("cluster status")).results().findFirst(), Optional::isPresent)
                .orElseThrow()
                .group(1);
    }

    @Test
    void queueCannotTakeTheNameOfASubscriptionOnAnotherShard() throws Exception {
        try (var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + cluster.port("n1", Port.CORE));
                var connection = factory.createConnection(OPERATOR.secretId(), OPERATOR.secretKey())) {
            connection.setClientID("m-client");
            var session = connection.createSession();
            session.createDurableSubscriber(session.createTopic("events"), "all")
                    .close();
        }

        assertThat(failure("queue create m-client.all")).contains("events::m-client.all");
    }

    @ParameterizedTest
    @CsvSource({"'', m-plain", "/queue/, m-prefixed"})
    void stompSendCreatesTheQualifiedQueueOfAnotherShard(String prefix, String address) throws Exception {
        var qualified = address + "::" + address + "-queue";
        try (var stomp = new StompTestClient(cluster.port("n1", Port.CORE))) {
            stomp.connect(OPERATOR, "1.1", "host:localhost");
            stomp.send("destination:" + prefix + qualified, "kept");
        }

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(run("queue list")).contains(address + "-queue"));
        assertThat(run("queue list")).doesNotContainPattern("(?m)^" + address + " ");
    }

    @Test
    void openWireSendDoesNotCreateANamesakeOfAVirtualTopicsQueue() throws Exception {
        run("shard split --tenant=default --prefix=VirtualTopic.far");
        try (var connection = openWire("")) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var queue = session.createQueue("Consumer.A.VirtualTopic.far");
            session.createConsumer(queue);

            assertThatThrownBy(() -> session.createProducer(queue).send(session.createTextMessage("lost")))
                    .hasMessageContaining("send to the topic VirtualTopic.far");
        }
    }

    @Test
    void openWireConsumerWithoutPrefetchGetsItsOwnSendWithoutWaiting() throws Exception {
        try (var connection = openWire("?jms.prefetchPolicy.all=0")) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var queue = session.createQueue("m-pulled");
            var consumer = session.createConsumer(queue);
            var producer = session.createProducer(queue);

            for (var round = 0; round < 100; round++) {
                producer.send(session.createTextMessage("pulled"));
                assertThat(consumer.receiveNoWait()).as("round %d", round).isNotNull();
            }
        }
    }

    private static Connection openWire(String options) throws JMSException {
        var connection = ClassicClient.at("tcp://127.0.0.1:" + cluster.port("n1", Port.CORE) + options)
                .createConnection(OPERATOR.secretId(), OPERATOR.secretKey());
        connection.start();
        return connection;
    }

    @Test
    void outboxDoesNotOutliveTheTenantOfItsAddress() throws Exception {
        send(OPERATOR, "mall.x", "of the default tenant");
        assertThat(take("mall.x")).isEqualTo("of the default tenant");
        run("queue delete mall.x");

        run("tenant create mall --shard=0");
        run("credential add AKIDmall --secret-key=keyOfTheTestUser --role=quorummq-full-access --tenant=mall");
        SpreadTenant.splitOff(cluster, "mall", "x");
        send(MALL, "mall.x", "of the new tenant");

        assertThat(take("x --tenant=mall")).isEqualTo("of the new tenant");
    }

    private static void connectMqtt(boolean isClean) throws MqttException {
        var options = new MqttConnectOptions();
        options.setUserName("AKIDdevice");
        options.setPassword("keyOfTheTestUser".toCharArray());
        options.setCleanSession(isClean);
        try (var client =
                new MqttClient("tcp://127.0.0.1:" + cluster.port("n1", Port.CORE), "device", new MemoryPersistence())) {
            client.connect(options);
            client.disconnect(0);
        }
    }

    private static void send(Credential login, String queue, String... bodies) throws JMSException {
        try (var connection = cluster.amqp("n1", login)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue(queue));
            for (var body : bodies) {
                producer.send(session.createTextMessage(body));
            }
            session.commit();
        }
    }

    /** A send whose producer does not wait for the response goes into the outbox even if its queue is full. */
    private static void sendUnchecked(String queue, String... bodies) throws JMSException {
        try (var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + cluster.port("n1", Port.CORE));
                var connection = factory.createConnection(OPERATOR.secretId(), OPERATOR.secretKey())) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue(queue));
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            for (var body : bodies) {
                producer.send(session.createTextMessage(body));
            }
        }
    }

    private static void awaitStalled(String queue) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(run("shard outboxes")).containsPattern(queue + " .* full"));
    }

    private static String take(String queue) {
        var output = await().atMost(PATIENCE)
                .until(
                        () -> cluster.commandOn("n1", ("receive " + queue + " --delete --json").split(" ", -1))
                                .output(),
                        text -> text.contains("msgBody"));
        return output.replaceAll("(?s).*\"msgBody\": ?\"([^\"]*)\".*", "$1");
    }

    private static String run(String command) {
        return cluster.command(command.split(" ", -1));
    }

    private static String failure(String command) {
        var result = cluster.commandOn("n1", command.split(" ", -1));
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.output();
    }
}
