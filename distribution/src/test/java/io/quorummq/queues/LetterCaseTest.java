/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.config.Port;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that only CMQ's API ignores the letter case of names. */
final class LetterCaseTest extends SharedNodeTestBase {
    @Test
    void restSendsToTheExactNameEvenIfCmqUsesItForAnotherQueue() throws Exception {
        var user = shared.tenant("");
        var rest = new RestMessageClient(user, shared.node.port(Port.CMQ));
        user.call("CreateQueue queueName=billing");
        user.call("SendMessage queueName=BILLING msgBody=cmq");

        assertThatThrownBy(() -> rest.send("BILLING", Map.of("msgBody", "lost")))
                .hasMessageContaining("queue-not-found");
        shared.command("queue create BILLING --tenant " + user.tenant);
        rest.send("BILLING", Map.of("msgBody", "rest"));

        assertThat(rest.receive("BILLING")).containsEntry("msgBody", "rest");
        assertThat(rest.receive("billing")).containsEntry("msgBody", "cmq");
    }

    @Test
    void commandsFindNothingInAnotherLetterCase() {
        var user = shared.tenant("");
        user.call("CreateQueue queueName=orders");
        user.call("CreateTopic topicName=news");
        user.call("Subscribe topicName=NEWS subscriptionName=all protocol=queue endpoint=ORDERS");

        for (var words : List.of(
                "send ORDERS x",
                "receive ORDERS",
                "queue show ORDERS",
                "queue set ORDERS trace=1",
                "queue clear ORDERS",
                "queue delete ORDERS",
                "queue create source deadLetterQueueName=ORDERS maxReceiveCount=1",
                "publish NEWS x",
                "subscription create news second ORDERS",
                "subscription delete news ALL")) {
            assertThat(shared.errorOf(words + " --tenant " + user.tenant))
                    .as(words)
                    .containsPattern("not exist|no such");
        }
    }
}
