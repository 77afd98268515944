/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;

/** The compatibility tests for the data that {@code FillLevel4.java} stored, with each release from feature level 4. */
abstract class StoredLevel4DataContract extends StoredLevel3DataContract {
    private static final List<String> QUEUES = List.of("applied", "fields", "grouped", "paused");

    StoredLevel4DataContract(ReleaseFixtures release, StoredCluster cluster, List<String> furtherQueues) {
        super(
                release,
                cluster,
                Stream.concat(QUEUES.stream(), furtherQueues.stream()).toList());
    }

    @Test
    void spreadTenantKeepsItsShardsAndForwardsWaitingMessagesOnceInOrder() throws JMSException {
        assertThat(cluster.status().shards()).hasSize(3);
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(cluster.command("shard", "outboxes"))
                        .containsPattern("spread.far-full +1 +2 +1\\d "));

        var factory = new JmsConnectionFactory("amqp://127.0.0.1:" + cluster.acceptorPort());
        try (var home = factory.createConnection("AKIDspread", "keyOfTheSpread");
                var far = factory.createConnection("AKIDfar", "keyOfTheFar")) {
            home.start();
            far.start();
            assertThat(texts(received(home, "near", 1))).containsExactly("at home");
            assertThat(texts(received(far, "far-full", 20)))
                    .containsExactlyElementsOf(IntStream.range(0, 20)
                            .mapToObj(i -> i + " " + "x".repeat(2000))
                            .toList());
        }
    }

    @Test
    void appliedConfigurationStaysInEffect() {
        assertThat(cluster.command("config", "history")).containsPattern("(?m)^ *1 ");
        assertThat(cluster.command("config", "show")).contains("spread.far-full");
    }

    @Test
    void pausedQueueKeepsItsMessageAndAcknowledgementTimeout() {
        assertThat(bodies("paused", 0)).isEmpty();
        assertThat(call("GetQueueAttributes queueName=paused").number("ackTimeoutSeconds"))
                .isEqualTo(120);

        call("ResumeQueue queueName=paused");

        assertThat(bodies("paused", 1)).containsExactly("waiting");
    }

    @Test
    void leasedMessageStillHoldsBackItsGroup() {
        assertThat(bodies("grouped", 1)).containsExactly("b1");

        cluster.cmq().deleteMessage("grouped", cluster.fact("grouped.handle")).join();

        assertThat(bodies("grouped", 1)).containsExactly("a2");
    }

    @Test
    void queueWithExtendedNameKeepsItsAttributes() {
        assertThat(call("GetQueueAttributes queueName=com.acme.orders").number("visibilityTimeout"))
                .isEqualTo(77);
    }

    @Test
    void messageFromHttpKeepsItsFields() throws JMSException {
        var message = received(cluster.amqp(), "fields", 1).get(0);

        assertThat(message.getBody(byte[].class)).containsExactly(0, 1, -1);
        assertThat(message.getJMSCorrelationID()).isEqualTo("4711");
        assertThat(message.getJMSPriority()).isEqualTo(7);
        assertThat(message.getObjectProperty("items")).isEqualTo(3);
    }
}
