/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.queues.SharedTenantNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.RestUser;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.queues.SharedTenantNode.Jms;
import io.quorummq.queues.SharedTenantNode.User;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.testing.LongGroup;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests queues and topics whose names are outside CMQ's grammar, over HTTP and JMS. */
@Tag("slow")
final class ExtendedNamesTest extends SharedNodeTestBase {
    private static final String NOT_FOUND = "4440/10100";
    private static final String BAD_NAME = "4000/10020";

    private static final List<String> ODD_NAMES = List.of(
            "odd",
            "ODD",
            "odd ",
            " odd",
            "odd\t",
            "odd.*",
            "odd.#",
            "odd/a/b",
            "../odd",
            "odd订单😀",
            "odd%20+&=",
            "odd\\a",
            "odd,b",
            "odd(",
            "odd::a",
            "odd::",
            "odd..a.",
            "$odd",
            "quorummq.odd",
            "odd" + "o".repeat(990),
            "odd" + "o".repeat(1500));

    @Override
    String brokerXml(String usual) {
        return usual.replace("</address-settings>", """
                <address-setting match="paged.#"><max-size-bytes>0</max-size-bytes></address-setting>
                </address-settings>""");
    }

    @Test
    void everyFeatureWorksAndSurvivesARestart() throws JMSException {
        var operator = shared.user("default", "");
        var cases = List.of(
                new Destinations(operator, "com.acme.orders"),
                new Destinations(operator, "../订单 eu/100%2F+(é"),
                new Destinations(operator, "9" + "😀.".repeat(330)),
                new Destinations(shared.tenant(""), "com.acme.orders"));
        cases.forEach(Destinations::create);
        var producer = operator.session(Jms.CORE);
        for (var body : List.of("in memory", "on a page")) {
            producer.createProducer(producer.createQueue("paged.padded ")).send(producer.createTextMessage(body));
        }

        shared.node.restartAfter(Duration.ZERO);

        cases.forEach(Destinations::use);
        var session = operator.session(Jms.CORE);
        var padded = session.createConsumer(session.createQueue("paged.padded "));
        assertThat(List.of(text(padded), text(padded))).containsExactly("in memory", "on a page");
    }

    /** A queue, its dead-letter queue and a topic of the same name that delivers to the queue. */
    private final class Destinations {
        private final User user;
        private final String name;

        Destinations(User user, String name) {
            this.user = user;
            this.name = name;
        }

        void create() {
            call("CreateQueue queueName=NAME.dead");
            call("CreateQueue queueName=NAME trace=1 rewindSeconds=600 transaction=1");
            call(
                    "CreateQueue queueName=NAME.jobs visibilityTimeout=1 deadLetterQueueName=NAME.dead policy=0 maxReceiveCount=1");
            call("CreateTopic topicName=NAME trace=1");
            call("Subscribe topicName=NAME subscriptionName=all protocol=queue endpoint=NAME");
            call("SendMessage queueName=NAME msgBody=replayed");
            assertThat(take("NAME")).isEqualTo("replayed");
            call("SendMessage queueName=NAME.jobs msgBody=failed");
            call("ReceiveMessage queueName=NAME.jobs");
        }

        void use() {
            call("RewindQueue queueName=NAME startConsumeTime="
                    + (shared.node.instant().getEpochSecond() - 300));
            assertThat(take("NAME")).isEqualTo("replayed");
            call("PublishMessage topicName=NAME msgBody=published");
            assertThat(take("NAME")).isEqualTo("published");
            var half = call("SendMessage queueName=NAME msgBody=half transaction=1")
                    .text("msgId");
            call("ConfirmTransaction queueName=NAME state=commit msgId=" + half);
            assertThat(take("NAME")).isEqualTo("half");
            call("SendMessage queueName=NAME msgBody=later delaySeconds=3600");
            await().until(() -> call("GetQueueAttributes queueName=NAME").number("delayMsgNum") == 1);
            await().until(() -> call("GetQueueAttributes queueName=NAME.dead").number("activeMsgNum") == 1);
            call("UnbindDeadLetterQueue queueName=NAME.jobs");
            call(
                    "SetQueueAttributes queueName=NAME.jobs visibilityTimeout=60 deadLetterQueueName=NAME.dead policy=0 maxReceiveCount=5");
            call("MoveMessages queueName=NAME.dead");
            assertThat(take("NAME.jobs")).isEqualTo("failed");
            assertThat(call("ListDeadLetterSourceQueues deadLetterQueueName=NAME.dead")
                            .rows("queueList"))
                    .extracting(row -> row.text("queueName"))
                    .containsExactly(name + ".jobs");
            for (var traced : List.of("queueName", "topicName")) {
                await().until(() -> !call("QueryMessageTrace " + traced + "=NAME")
                        .rows("eventList")
                        .isEmpty());
            }

            List.of(
                            "DeleteQueue queueName=NAME",
                            "DeleteTopic topicName=NAME",
                            "DeleteQueue queueName=NAME.jobs",
                            "DeleteQueue queueName=NAME.dead")
                    .forEach(this::call);
        }

        private String take(String queue) {
            var message = call("ReceiveMessage pollingWaitSeconds=20 queueName=" + queue);
            call("DeleteMessage queueName=" + queue + " receiptHandle=" + message.text("receiptHandle"));
            return message.text("msgBody");
        }

        private ResponseRow call(String words) {
            var all = List.of(words.split(" "));
            var parameters = new HashMap<String, String>();
            for (var word : all.subList(1, all.size())) {
                var pair = word.split("=", 2);
                parameters.put(pair[0], pair[1].replace("NAME", name));
            }
            try (CmqClient cmq = shared.node.cmq(new Credential(user.id, SharedTenantNode.KEY))) {
                return cmq.callAndWait(all.get(0), parameters);
            }
        }
    }

    /** The ways to create queues and topics. */
    enum Origin {
        CORE,
        AMQP,
        OPENWIRE,
        STOMP,
        MQTT,
        MANAGEMENT,
        CMQ
    }

    @ParameterizedTest
    @EnumSource
    @LongGroup.Clients
    void whateverCanBeCreatedCanBeOpenedAndDeleted(Origin origin) throws Exception {
        createOpenAndDelete(origin, shared.user("default", ""));
    }

    @Test
    void whateverATenantCanCreateCanBeOpenedAndDeleted() throws Exception {
        createOpenAndDelete(Origin.CORE, shared.tenant(""));
    }

    @Test
    void missingNameWithTheTenantsPrefixDeletesNoOtherObject() throws Exception {
        var user = shared.tenant("");
        try (var cmq = shared.node.cmq(new Credential(user.id, SharedTenantNode.KEY))) {
            for (var kind : List.of("Queue", "Topic")) {
                var parameter = kind.toLowerCase(Locale.ROOT) + "Name";
                cmq.callAndWait("Declare" + kind, Map.of(parameter, kind));

                unlessRejected(() -> cmq.callAndWait("Remove" + kind, Map.of(parameter, user.tenant + "." + kind)));

                assertThat(names(cmq, kind, Map.of(parameter, kind))).containsExactly(kind);
            }
        }
    }

    private void createOpenAndDelete(Origin origin, User user) throws Exception {
        try (var cmq = shared.node.cmq(new Credential(user.id, SharedTenantNode.KEY))) {
            var oldQueues = names(cmq, "Queue", Map.of());
            var oldTopics = names(cmq, "Topic", Map.of());
            create(origin, user, cmq);

            var queues = names(cmq, "Queue", Map.of());
            var topics = names(cmq, "Topic", Map.of());
            assertThat(queues).hasSizeGreaterThan(oldQueues.size() + 5);
            assertThat(topics).hasSizeGreaterThan(oldTopics.size() + 5);
            openAndDelete(cmq, "Queue", queues, oldQueues);
            openAndDelete(cmq, "Topic", topics, oldTopics);
        }
    }

    private static void openAndDelete(CmqClient cmq, String kind, List<String> all, List<String> kept) {
        var softly = new SoftAssertions();
        for (var name : all.stream().filter(name -> !kept.contains(name)).toList()) {
            var named = Map.of(kind.toLowerCase(Locale.ROOT) + "Name", name);
            softly.assertThat(names(cmq, kind, named)).containsExactly(name);
            softly.assertThatCode(() -> cmq.callAndWait("Remove" + kind, named))
                    .as("deleting [%s]", name)
                    .doesNotThrowAnyException();
            softly.assertThat(names(cmq, kind, named)).isEmpty();
        }
        softly.assertThat(names(cmq, kind, Map.of())).isEqualTo(kept);
        softly.assertAll();
    }

    private static List<String> names(CmqClient cmq, String kind, Map<String, String> named) {
        var noun = kind.toLowerCase(Locale.ROOT);
        return cmq
                .callAndWait("Describe" + kind + "s", named.isEmpty() ? Map.of("limit", "1000") : named)
                .rows(noun + "List")
                .stream()
                .map(row -> row.text(noun + "Name"))
                .toList();
    }

    /** Creates a queue, a topic and a subscription with each name, as far as the protocol accepts it. */
    private void create(Origin origin, User user, CmqClient cmq) throws Exception {
        switch (origin) {
            case CORE, AMQP, OPENWIRE -> createOverJms(user, Jms.valueOf(origin.name()));
            case STOMP -> createOverStomp(user);
            case MQTT -> createOverMqtt(user);
            case MANAGEMENT -> createOverHttp(cmq, "Declare");
            case CMQ -> createOverHttp(cmq, "Create");
        }
    }

    private static void createOverJms(User user, Jms client) throws JMSException {
        var tenant = new TenantName(user.tenant);
        var session = user.session(client, tenant.addressOf("client"));
        session.createTemporaryQueue();
        session.createDurableSubscriber(
                        session.createTopic(tenant.addressOf("odd-case").toUpperCase(Locale.ROOT)), "case")
                .close();
        for (var name : ODD_NAMES) {
            unlessRejected(() -> session.createProducer(session.createQueue(tenant.addressOf(name)))
                    .send(session.createTextMessage("a")));
            unlessRejected(
                    () -> session.createDurableSubscriber(session.createTopic(tenant.addressOf(topicFor(name))), name)
                            .close());
        }
    }

    private void createOverStomp(User user) throws Exception {
        for (var name : ODD_NAMES) {
            var escaped = name.replace("\\", "\\\\").replace(":", "\\c");
            try (var stomp = new StompTestClient(shared.node.port(Port.CORE))) {
                stomp.connect(user.id, "1.2", "client-id:client" + ODD_NAMES.indexOf(name));
                stomp.writeRaw("SEND\ndestination-type:ANYCAST\nreceipt:r\ndestination:" + escaped + "\n\n\0");
                if (stomp.response().getAction().equals("RECEIPT")) {
                    stomp.writeRaw(
                            "SUBSCRIBE\nid:1\nsubscription-type:MULTICAST\ndurable-subscription-name:all\nreceipt:r\n"
                                    + "destination:" + topicFor(escaped) + "\n\n\0");
                    stomp.response();
                }
            }
        }
    }

    private void createOverMqtt(User user) throws Exception {
        var options = new MqttConnectOptions();
        options.setCleanSession(false);
        options.setUserName(user.id);
        options.setPassword(SharedTenantNode.KEY.toCharArray());
        var url = "tcp://127.0.0.1:" + shared.node.port(Port.CORE);
        try (var mqtt = new MqttClient(url, "device", new MemoryPersistence())) {
            mqtt.connect(options);
            // These characters can end the connection.
            ODD_NAMES.stream()
                    .filter(name -> !name.contains("\t") && !name.contains("😀"))
                    .forEach(name -> unlessRejected(() -> mqtt.subscribe(topicFor(name), 1)));
            mqtt.subscribe("odd/+/#", 1);
            mqtt.disconnect(0);
        }
    }

    private static void createOverHttp(CmqClient cmq, String verb) {
        for (var name : ODD_NAMES) {
            unlessRejected(() -> cmq.callAndWait(verb + "Queue", Map.of("queueName", name, NativeRequests.MARK, "1")));
            unlessRejected(() -> cmq.callAndWait(verb + "Topic", Map.of("topicName", name, NativeRequests.MARK, "1")));
        }
    }

    private static void unlessRejected(ThrowingCallable creation) {
        var _ = catchException(creation);
    }

    private static String topicFor(String queue) {
        return queue.replace("odd", "oddt").replace("ODD", "ODDT");
    }

    @Test
    void topicThatCmqCannotNameIsDeletedOnceItHasNoSubscription() throws Exception {
        var user = shared.tenant("");
        var login = new Credential(user.id, SharedTenantNode.KEY);
        var rest = new RestUser(shared.node.port(Port.CMQ), login);
        try (var cmq = shared.node.cmq(login)) {
            cmq.callAndWait("DeclareTopic", Map.of("topicName", "news "));
        }
        var session = user.session(Jms.CORE, user.address("reader"));
        session.createDurableSubscriber(session.createTopic(user.address("news ")), "all")
                .close();

        assertThat(rest.status("DELETE /topics/news%20")).isEqualTo(409);
        session.unsubscribe("all");
        assertThat(rest.status("DELETE /topics/news")).isEqualTo(404);
        assertThat(rest.status("DELETE /topics/news%20")).isEqualTo(204);
        assertThat(user.list("DescribeTopics", "topicList", "topicName")).isEmpty();
    }

    @Test
    void listsShowExtendedNamesOnlyOnRequest() {
        var user = shared.tenant("");
        List.of("CreateQueue queueName=a.b", "CreateTopic topicName=a.b", "CreateTopic topicName=plain")
                .forEach(user::call);

        assertThat(user.list("ListQueue", "queueList", "queueName")).containsExactly("DLQ", "ExpiryQueue");
        assertThat(user.list("ListQueue allNames=1", "queueList", "queueName"))
                .containsExactly("a.b", "DLQ", "ExpiryQueue");
        assertThat(user.list("ListTopic", "topicList", "topicName")).containsExactly("plain");
        assertThat(user.list("ListTopic allNames=1", "topicList", "topicName")).containsExactly("a.b", "plain");
    }

    @Test
    void queueOfJmsIsSharedWithoutGainingLimits() throws JMSException {
        var user = shared.user("default", "");
        var session = user.session(Jms.AMQP);
        var producer = session.createProducer(session.createQueue("org.shop.invoices"));
        producer.send(session.createTextMessage("first"));

        assertThat(user.call("ReceiveMessage queueName=org.shop.invoices").text("msgBody"))
                .isEqualTo("first");
        shared.command("queue set org.shop.invoices visibilityTimeout=5");

        producer.send(session.createTextMessage("x".repeat(100_000)));
        assertThat(user.call("GetQueueAttributes queueName=org.shop.invoices")
                        .members()
                        .get("unlimited"))
                .asString()
                .contains("maxMsgSize", "msgRetentionSeconds", "maxMsgHeapNum");
    }

    @Test
    void wildcardSubscriberReceivesWhatIsPublishedOverHttp() throws JMSException {
        var user = shared.tenant("");
        var session = user.session(Jms.CORE);
        var subscriber = session.createConsumer(session.createTopic(user.address("news.#")));
        user.call("CreateTopic topicName=news.eu");

        user.call("PublishMessage topicName=news.eu msgBody=hello");

        assertThat(text(subscriber)).isEqualTo("hello");
        assertThat(user.list("ListTopic allNames=1", "topicList", "topicName")).containsExactly("news.eu");
        assertThat(user.outcome("PublishMessage topicName=news.# msgBody=x")).isEqualTo("4000/10590");
        user.call("DeleteTopic topicName=news.eu");
    }

    @Test
    void namesThatDifferInCaseAreDifferentQueuesAndTopics() {
        var user = shared.tenant("");
        List.of("CreateQueue queueName=a.b", "CreateTopic topicName=a.b", "CreateQueue queueName=\u212Aey")
                .forEach(user::call);

        assertThat(List.of(
                        "SendMessage msgBody=x queueName=a.B",
                        "DeleteQueue queueName=A.b",
                        "ClearQueue queueName=key",
                        "ReceiveMessage queueName=key"))
                .map(user::outcome)
                .containsOnly(NOT_FOUND);
        assertThat(user.outcome("DeleteTopic topicName=a.B")).isEqualTo("4440/10600");
        user.call("CreateQueue queueName=a.B");
        user.call("SendMessage queueName=a.B msgBody=upper");
        user.call("DeleteQueue queueName=a.b");
        assertThat(user.call("ReceiveMessage queueName=a.B").text("msgBody")).isEqualTo("upper");
    }

    @Test
    void dottedNameDoesNotReachIntoATenant() throws JMSException {
        var owner = shared.tenant("");
        List.of(
                        "CreateQueue queueName=orders",
                        "CreateTopic topicName=news",
                        "SendMessage queueName=Orders msgBody=secret")
                .forEach(owner::call);
        var session = owner.session(Jms.CORE);
        session.createSharedDurableConsumer(session.createTopic(owner.address("news")), "readers");
        var operator = shared.user("default", "");

        var upperCase = owner.tenant.toUpperCase(Locale.ROOT);

        for (var name : List.of(
                owner.address("orders"), owner.address("Orders"), owner.address("readers"), upperCase + ".orders")) {
            assertUnreachable(operator, name);
        }
        assertThat(operator.outcome("GetTopicAttributes topicName=" + owner.address("news")))
                .isEqualTo("4440/10600");
        assertThat(shared.tenant("").outcome("ReceiveMessage queueName=" + owner.address("orders")))
                .isEqualTo(NOT_FOUND);
        assertThat(operator.list("ListQueue allNames=1 searchWord=" + owner.address(""), "queueList", "queueName"))
                .isEmpty();
        assertThat(owner.call("GetQueueAttributes queueName=orders").number("activeMsgNum"))
                .isEqualTo(1);
    }

    @Test
    void internalQueuesAndTopicsAreUnreachable() {
        var operator = shared.user("default", "");
        operator.call("CreateTopic topicName=pushed");
        var id = operator.call("Subscribe topicName=pushed subscriptionName=s protocol=queue endpoint=DLQ")
                .text("subscriptionId");

        for (var name : List.of(
                "quorummq.forward." + id,
                "quorummq.push." + id,
                "quorummq.delay.1",
                "$sys.mqtt.sessions",
                "$.artemis.internal.sf",
                "activemq.management",
                "activemq.notifications",
                "ActiveMQ.Advisory.TempQueue")) {
            assertUnreachable(operator, name);
        }
        assertThat(List.of("#", "DLQ.#", "*", "DLQ::DLQ"))
                .map(name -> operator.outcome("ReceiveMessage queueName=" + name))
                .containsOnly(BAD_NAME);
    }

    private static void assertUnreachable(User user, String name) {
        user.call("DeclareTopic topicName=outside");
        assertThat(List.of(
                        "SendMessage msgBody=x queueName=",
                        "ReceiveMessage queueName=",
                        "GetQueueAttributes queueName=",
                        "QueryMessageTrace queueName=",
                        "ClearQueue queueName=",
                        "DeleteQueue queueName=",
                        "Subscribe topicName=outside subscriptionName=s protocol=queue endpoint="))
                .as(name)
                .map(action -> user.outcome(action + name))
                .containsOnly(NOT_FOUND);
        assertThat(List.of(
                        "CreateQueue queueName=",
                        "CreateTopic topicName=",
                        "PublishMessage msgBody=x topicName=",
                        "CreateQueue queueName=source policy=0 maxReceiveCount=1 deadLetterQueueName="))
                .as(name)
                .map(action -> user.outcome(action + name))
                .containsExactly(BAD_NAME, "4000/10590", "4440/10600", "4000/10730");
    }

    @Test
    void traceOfADeletedTenantIsNotVisibleUnderTheDottedName() {
        var operator = shared.user("default", "");
        shared.command("tenant create gone");
        operator.call("CreateQueue tenant=gone queueName=orders trace=1");
        operator.call("SendMessage tenant=gone queueName=orders msgBody=secret");
        await().until(() -> !operator.list("QueryMessageTrace tenant=gone queueName=orders", "eventList", "msgId")
                .isEmpty());
        operator.call("DeleteQueue tenant=gone queueName=orders");
        shared.command("tenant delete gone");

        operator.call("CreateQueue queueName=gone.orders trace=1");
        var own = operator.call("SendMessage queueName=gone.orders msgBody=own").text("msgId");

        await().untilAsserted(
                        () -> assertThat(operator.list("QueryMessageTrace queueName=gone.orders", "eventList", "msgId"))
                                .containsOnly(own));
        assertThat(shared.errorOf("tenant create gone")).contains("gone.orders");
    }

    @ParameterizedTest
    @EnumSource
    void httpResponderSendsToTheTemporaryQueueOfItsOwnTenantOnly(Jms client) throws JMSException {
        var users = List.of(shared.user("default", ""), shared.tenant(""));
        for (var user : users) {
            var session = user.session(client);
            var replyTo = session.createTemporaryQueue();
            var replies = session.createConsumer(replyTo);
            var send = "SendMessage msgBody=reply queueName=" + replyTo.getQueueName();

            assertThat(users.get(1 - users.indexOf(user)).outcome(send)).isEqualTo(NOT_FOUND);
            user.call(send);

            assertThat(text(replies)).isEqualTo("reply");
            assertThat(user.outcome("ReceiveMessage queueName=" + replyTo.getQueueName()))
                    .isIn("4460/10210", NOT_FOUND);
            replies.close();
            await().ignoreExceptions().untilAsserted(replyTo::delete);
            await().until(() -> user.outcome(send).equals(NOT_FOUND));
            if (user.tenant.equals("default")) {
                assertThat(user.outcome("CreateQueue queueName=" + replyTo.getQueueName()))
                        .isEqualTo(BAD_NAME);
            }
        }
    }
}
