/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.queues.SharedTenantNode.Jms;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that only CMQ's API has default limits, and the warning before a retention deletes messages. */
final class DefaultLimitsTest extends SharedNodeTestBase {
    @Override
    String brokerXml(String usual) {
        return usual.replaceFirst("<broker-plugin class-name=\"io.quorummq.rest.CmqBridge\">", """
                $0
                <property key="default-retention-seconds" value="3600"/>
                <property key="default-message-bytes" value="none"/>
                """);
    }

    @Test
    void queueOfTheQuickStartKeepsALargeMessageForAYear() throws Exception {
        var user = shared.tenant("");
        var body = "x".repeat(5 << 20);
        shared.command("queue create orders --tenant " + user.tenant);
        rest(user).create("tasks");
        var sending = user.session(Jms.CORE);
        for (var queue : List.of("orders", "tasks")) {
            assertThat(user.call("GetQueueAttributes queueName=" + queue).members())
                    .containsEntry("unlimited", List.of("maxMsgHeapNum", "maxMsgSize", "msgRetentionSeconds"));
            sending.createProducer(sending.createQueue(user.address(queue))).send(sending.createTextMessage(body));
        }
        shared.closeClients();

        shared.node.restartAfter(Duration.ofDays(366));

        var receiving = user.session(Jms.CORE);
        for (var queue : List.of("orders", "tasks")) {
            var text = SharedTenantNode.text(receiving.createConsumer(receiving.createQueue(user.address(queue))));
            assertThat(text.equals(body))
                    .as("the body in %s is unchanged", queue)
                    .isTrue();
        }
    }

    private RestMessageClient rest(SharedTenantNode.User user) {
        return new RestMessageClient(user, shared.node.port(Port.CMQ));
    }

    @Test
    void onlyCmqLimitsTheSizeOfANewTopic() {
        var user = shared.tenant("");
        shared.command("queue create copies --tenant " + user.tenant);
        shared.command("topic create news --tenant " + user.tenant);
        shared.command("subscription create news all copies --tenant " + user.tenant);
        user.call("CreateTopic topicName=cmq");
        var body = " msgBody=" + "x".repeat(70_000);

        assertThat(user.outcome("PublishMessage topicName=news" + body)).isEqualTo("ok");
        assertThat(user.outcome("PublishMessage topicName=cmq" + body)).startsWith("4400/");
    }

    @Test
    void queueOfCmqHasTheDefaultsOfTheInstanceUnlessItsCreatorSetsOthers() {
        var user = shared.tenant("");
        user.call("CreateQueue queueName=usual");
        user.call("CreateQueue queueName=own msgRetentionSeconds=7200 maxMsgSize=1024");
        var send = " msgBody=" + "x".repeat(70_000);

        assertThat(user.call("GetQueueAttributes queueName=usual").number("msgRetentionSeconds"))
                .isEqualTo(3600);
        assertThat(user.call("SendMessage queueName=usual" + send).text("msgId"))
                .isNotEmpty();
        assertThat(user.call("GetQueueAttributes queueName=own").number("msgRetentionSeconds"))
                .isEqualTo(7200);
        assertThat(user.outcome("SendMessage queueName=own" + send)).startsWith("4400/");
    }

    @Test
    void oneCommandLiftsTheFourDayRetentionInAllTenants() {
        var users = List.of(shared.tenant(""), shared.tenant(""));
        for (var user : users) {
            user.call("CreateQueue queueName=old msgRetentionSeconds=345600 maxMsgSize=2048");
            user.call("CreateQueue queueName=chosen msgRetentionSeconds=7200");
        }

        shared.command("queue set --where retentionSeconds=4d --all-tenants retentionSeconds=none");

        for (var user : users) {
            assertThat(user.call("GetQueueAttributes queueName=old").members())
                    .containsEntry("unlimited", List.of("msgRetentionSeconds"));
            assertThat(user.call("GetQueueAttributes queueName=chosen").number("msgRetentionSeconds"))
                    .isEqualTo(7200);
        }
    }

    @Test
    void queueThatRejectsAChangeOfManyDoesNotStopTheOthers() {
        var user = shared.tenant("");
        user.call("CreateQueue queueName=a rewindSeconds=3000");
        user.call("CreateQueue queueName=b");

        assertThat(shared.errorOf("queue set --where retentionSeconds=1h retentionSeconds=1m --tenant " + user.tenant))
                .contains("queue a: ", "failed to change 1 of");
        assertThat(user.call("GetQueueAttributes queueName=b").number("msgRetentionSeconds"))
                .isEqualTo(60);
    }

    @Test
    void overviewNamesTheQueuesThatWillSoonDeleteMessages() {
        var user = shared.tenant("");
        user.call("CreateQueue queueName=empty");
        user.call("CreateQueue queueName=short");
        user.call("CreateQueue queueName=longer msgRetentionSeconds=7200");
        shared.command("queue create kept --tenant " + user.tenant);
        user.call(
                "CreateQueue queueName=moved deadLetterPolicy={\"deadLetterQueue\":\"kept\",\"policy\":1,\"maxTimeToLive\":3500}");
        for (var queue : List.of("short", "longer", "kept", "moved")) {
            user.call("SendMessage queueName=" + queue + " msgBody=waiting");
        }
        assertThat(user.call("DescribeOverview").members()).containsEntry("expiringQueues", List.of());

        shared.node.restartAfter(Duration.ofMinutes(46));

        await().untilAsserted(() ->
                assertThat(user.call("DescribeOverview").members()).containsEntry("expiringQueues", List.of("short")));
    }
}
