/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.TextMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a real node whose disk is filled by another process while clients send. Below the free-space limit, producers
 * are rejected and consumers continue. When the disk is completely full, the node closes, and reopens on its reserve.
 * Everything resumes automatically when space is freed.
 */
@LongGroup.Limits
class DiskFullIT {
    private static final int DISK_MEGABYTES = 900;
    private static final long RESERVE_BYTES = 64L << 20;
    private static final long BELOW_FIRST_MARK_BYTES = 200L << 20;
    private static final int SEND_FAILED = 6000;
    private static final int BACKLOG = 1600;
    private static final int CONSUMED = 300;
    private static final String ORDERS = "orders";
    private static final String JOBS = "jobs";

    @TempDir
    Path directory;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> stillLeased = ConcurrentHashMap.newKeySet();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private final ExecutorService clients = Executors.newCachedThreadPool();

    @Test
    void fullDiskRejectsSendsButNotConsumersAndRecoversWithSpace() throws Exception {
        try (var node = nodeOnADisk()) {
            node.configure("<max-size-bytes>[^<]*</max-size-bytes>", "<max-size-bytes>400K</max-size-bytes>");
            node.start();
            try (var cmq = node.cmq();
                    var core = node.core();
                    var amqp = node.amqp()) {
                var leased = createBacklog(cmq, core, node);

                fillUnderLoad(node, cmq, core, amqp);

                assertSendsRejected(cmq, core, amqp);
                assertConsumersContinue(cmq, core, amqp);
                delete(cmq, leased.subList(0, leased.size() / 2));
                leased.subList(leased.size() / 2, leased.size()).forEach(message -> stillLeased.add(message.body()));
                assertSendsRejected(cmq, core, amqp);
                assertThat(node.isAlive()).isTrue();

                node.disk().freeSpace();
                sendsWorkAgain(cmq, core, amqp);
            }
            node.kill();
            node.start();
            try (var cmq = node.cmq()) {
                nothingIsLostOrUndone(cmq);
            }
            assertThat(node.stop()).isZero();
        } finally {
            clients.shutdownNow();
        }
    }

    @Test
    void nodeWithCompletelyFullDiskSuspendsAndResumesAutomatically() throws Exception {
        try (var node = nodeOnADisk()) {
            node.start();
            try (var cmq = node.cmq();
                    var core = node.core()) {
                var leased = createBacklog(cmq, core, node);
                stillLeased.addAll(leased.stream().map(ReceivedMessage::body).toList());
                var sender = clients.submit(
                        () -> sendUntilRejected(body -> send(cmq, body), "late-http-" + "y".repeat(2000)));

                node.disk().fill();

                assertThat(sender).succeedsWithin(Duration.ofSeconds(30)).isNotNull();
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> node.output().contains("stops participating in the cluster"));
                await().atMost(Duration.ofSeconds(40))
                        .untilAsserted(() -> assertThatThrownBy(() -> send(cmq, "refused-http"))
                                .hasStackTraceContaining("min-disk-free"));
                assertThat(node.isAlive()).isTrue();
                node.disk().freeSpace();
                await().atMost(Duration.ofSeconds(40)).ignoreExceptions().until(() -> {
                    send(cmq, "again");
                    return true;
                });
                nothingIsLostOrUndone(cmq);
            }
            assertThat(node.stop()).isZero();
        } finally {
            clients.shutdownNow();
        }
    }

    private SingleNodeCluster nodeOnADisk() throws Exception {
        var settings = TestCluster.in(directory, "").settings();
        return SingleNodeCluster.of(new TestCluster(
                settings.withNeeds(Set.of(FaultPrerequisite.DISKS)).withDisksOf(DISK_MEGABYTES)));
    }

    private List<ReceivedMessage> createBacklog(CmqClient cmq, Connection core, SingleNodeCluster node)
            throws Exception {
        cmq.createQueue(ORDERS, Map.of("visibilityTimeout", "600")).get(20, TimeUnit.SECONDS);
        for (int batch = 0; batch < BACKLOG / 16; batch++) {
            var bodies = new ArrayList<String>();
            for (int i = 0; i < 16; i++) {
                bodies.add("backlog-" + batch + "-" + i + "-" + "x".repeat(900));
            }
            cmq.batchSendMessage(ORDERS, bodies, Duration.ZERO).get(20, TimeUnit.SECONDS);
            acknowledged.addAll(bodies);
        }
        try (var session = core.createSession(true, jakarta.jms.Session.SESSION_TRANSACTED);
                var producer = session.createProducer(session.createQueue(JOBS))) {
            for (int i = 0; i < BACKLOG; i++) {
                producer.send(session.createTextMessage("job-" + i));
                acknowledged.add("job-" + i);
            }
            session.commit();
        }
        var leased = new ArrayList<ReceivedMessage>();
        while (leased.size() < 96) {
            leased.addAll(
                    cmq.batchReceiveMessage(ORDERS, 16, Duration.ofSeconds(5)).get(20, TimeUnit.SECONDS));
        }
        var reserve = node.home().resolve("data/reserve");
        await().atMost(Duration.ofSeconds(20)).until(() -> Files.size(reserve) == RESERVE_BYTES);
        return leased;
    }

    /** Fills the disk while producers of all protocols send until they are rejected. */
    private void fillUnderLoad(SingleNodeCluster node, CmqClient cmq, Connection core, Connection amqp)
            throws Exception {
        var senders = Map.of(
                "http",
                        clients.submit(
                                () -> sendUntilRejected(body -> send(cmq, body), "late-http-" + "y".repeat(2000))),
                "core", clients.submit(() -> sendUntilRejected(body -> send(core, body), "late-core-")),
                "amqp", clients.submit(() -> sendUntilRejected(body -> send(amqp, body), "late-amqp-")));
        node.disk().fillUntil(BELOW_FIRST_MARK_BYTES);
        for (var sender : senders.entrySet()) {
            assertThat(sender.getValue())
                    .as("sender by %s; node: %s", sender.getKey(), node.output())
                    .succeedsWithin(Duration.ofSeconds(15))
                    .isNotNull();
        }
        assertThat(node.isAlive()).isTrue();
    }

    private Exception sendUntilRejected(BodySender sending, String prefix) {
        for (int i = 0; ; i++) {
            try {
                sending.send(prefix + i);
            } catch (Exception refused) {
                return refused;
            }
        }
    }

    private void assertSendsRejected(CmqClient cmq, Connection core, Connection amqp) {
        assertThatThrownBy(() -> within(5, () -> send(cmq, "refused-http")))
                .rootCause()
                .isInstanceOfSatisfying(
                        CmqErrorResponseException.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(SEND_FAILED))
                .hasMessageContaining("min-disk-free");
        assertThatThrownBy(() -> within(5, () -> send(core, "refused-core")))
                .cause()
                .isInstanceOf(JMSException.class)
                .hasMessageContaining("disk is full");
        assertThatThrownBy(() -> within(5, () -> send(amqp, "refused-amqp")))
                .cause()
                .isInstanceOf(JMSException.class)
                .hasMessageContaining("disk is full");
    }

    private void assertConsumersContinue(CmqClient cmq, Connection core, Connection amqp) throws Exception {
        for (int got = 0; got < CONSUMED; ) {
            var received =
                    cmq.batchReceiveMessage(ORDERS, 16, Duration.ofSeconds(2)).get(20, TimeUnit.SECONDS);
            assertThat(received).isNotEmpty();
            delete(cmq, received);
            got += received.size();
        }
        for (var connection : List.of(core, amqp)) {
            try (var session = connection.createSession();
                    var consumer = session.createConsumer(session.createQueue(JOBS))) {
                for (int i = 0; i < CONSUMED; i++) {
                    var message = (TextMessage) consumer.receive(5000);
                    assertThat(message).as("message %d of %s", i, connection).isNotNull();
                    consumed.add(message.getText());
                }
            }
        }
    }

    private void delete(CmqClient cmq, List<ReceivedMessage> messages) throws Exception {
        var handles = messages.stream().map(ReceivedMessage::receiptHandle).toList();
        for (int from = 0; from < handles.size(); from += 16) {
            var some = handles.subList(from, Math.min(handles.size(), from + 16));
            assertThat(cmq.batchDeleteMessage(ORDERS, some).get(20, TimeUnit.SECONDS))
                    .isEmpty();
        }
        messages.forEach(message -> consumed.add(message.body()));
    }

    private void sendsWorkAgain(CmqClient cmq, Connection core, Connection amqp) {
        for (var sending : List.<BodySender>of(
                body -> send(cmq, "http-" + body),
                body -> send(core, "core-" + body),
                body -> send(amqp, "amqp-" + body))) {
            await().atMost(Duration.ofSeconds(10)).ignoreExceptions().until(() -> {
                sending.send("again");
                return true;
            });
        }
    }

    private void nothingIsLostOrUndone(CmqClient cmq) throws Exception {
        var there = new HashSet<String>();
        for (var queue : List.of(ORDERS, JOBS)) {
            while (true) {
                var received = cmq.batchReceiveMessage(queue, 16, Duration.ofSeconds(1))
                        .get(20, TimeUnit.SECONDS);
                if (received.isEmpty()) {
                    break;
                }
                for (var message : received) {
                    assertThat(there.add(message.body()))
                            .as("once: %s", message.body())
                            .isTrue();
                }
            }
        }
        var lost = new HashSet<>(acknowledged);
        lost.removeAll(there);
        lost.removeAll(consumed);
        lost.removeAll(stillLeased);
        assertThat(lost).as("acknowledged and lost").isEmpty();
        var undone = new HashSet<>(consumed);
        undone.retainAll(there);
        assertThat(undone).as("deletes undone").isEmpty();
        assertThat(there).as("leased and handed out").doesNotContainAnyElementsOf(stillLeased);
        assertThat(there).as("refused and stored").noneMatch(body -> body.startsWith("refused"));
    }

    private void send(CmqClient cmq, String body) throws Exception {
        cmq.sendMessage(ORDERS, body, Duration.ZERO).get(10, TimeUnit.SECONDS);
        acknowledged.add(body);
    }

    private void send(Connection connection, String body) throws JMSException {
        try (var session = connection.createSession();
                var producer = session.createProducer(session.createQueue(JOBS))) {
            producer.send(session.createTextMessage(body));
            acknowledged.add(body);
        }
    }

    private void within(int seconds, SendTask work) throws Exception {
        clients.submit(() -> {
                    work.run();
                    return true;
                })
                .get(seconds, TimeUnit.SECONDS);
    }

    private interface BodySender {
        void send(String body) throws Exception;
    }

    private interface SendTask {
        void run() throws Exception;
    }
}
