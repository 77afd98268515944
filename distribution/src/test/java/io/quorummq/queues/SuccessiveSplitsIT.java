/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the listeners of every protocol while splits move their queues and topics from shard to shard. Their login stays on shard 0. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@LongGroup.Shards
final class SuccessiveSplitsIT {
    private static final Credential LOGIN = new Credential("AKIDapp", "keyOfTheTestUser");

    @Test
    void listenersKeepReceivingThroughThreeSplitsAndLearnOfADeletion(@TempDir Path directory) throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            new BrokerXmlEditor(cluster.home("n1").directory())
                    .replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE,STOMP,MQTT;");
            cluster.start("n1");
            cluster.command(
                    "credential",
                    "add",
                    LOGIN.secretId(),
                    "--secret-key=" + LOGIN.secretKey(),
                    "--role=quorummq-full-access");
            cluster.command("topic", "create", SplitListeners.TOPIC);
            split(cluster, "m");
            try (var listeners = new SplitListeners(cluster, LOGIN);
                    var producer = cluster.amqp("n1", LOGIN)) {
                listeners.start();
                var session = producer.createSession();
                assertAllReceive(session, listeners, "before the splits");

                for (var first : List.of("s", "w", "z")) {
                    split(cluster, first);
                    assertAllReceive(session, listeners, "after the split from " + first);
                }

                assertThat(cluster.status().shards()).hasSize(5);
                cluster.command("queue", "delete", SplitListeners.queueOf("amqp"));
                await().atMost(PATIENCE)
                        .untilAsserted(() ->
                                assertThat(listeners.deletions()).anyMatch(error -> error.startsWith("amqp queue")));
            }
        }
    }

    /** The previous split may not have ended yet. */
    private static void split(ShardedCluster cluster, String first) {
        await().atMost(PATIENCE)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(cluster.commandOn(
                                        "n1", "shard", "split", "--tenant=default", "--from=" + first, "--spread")
                                .exitCode())
                        .isZero());
    }

    /** A durable listener must get the first message. The others reconnect, as after a failover, and get a later one. */
    private static void assertAllReceive(Session session, SplitListeners listeners, String time) throws JMSException {
        var topic = session.createTopic(SplitListeners.TOPIC);
        send(session, topic, "first " + time);
        for (var protocol : SplitListeners.QUEUE_PROTOCOLS) {
            send(session, session.createQueue(SplitListeners.queueOf(protocol)), "first " + time);
        }

        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .failFast(() -> assertThat(listeners.deletions()).as(time).isEmpty())
                .untilAsserted(() -> {
                    send(session, topic, "later " + time);
                    assertThat(listeners.lacking("first " + time, "later " + time))
                            .as("listeners without a message " + time)
                            .isEmpty();
                });
    }

    private static void send(Session session, Destination destination, String text) throws JMSException {
        try (var producer = session.createProducer(destination)) {
            producer.send(session.createTextMessage(text));
        }
    }
}
