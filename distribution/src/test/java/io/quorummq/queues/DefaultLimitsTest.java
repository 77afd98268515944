/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests an instance's own defaults for new queues, and the warning before a retention deletes messages. */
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
    void newQueueHasTheDefaultsOfTheInstanceUnlessItsCreatorSetsOthers() {
        var user = shared.tenant("");
        shared.command("queue create usual --tenant " + user.tenant);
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
        shared.command("queue create kept msgRetentionSeconds=none --tenant " + user.tenant);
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
