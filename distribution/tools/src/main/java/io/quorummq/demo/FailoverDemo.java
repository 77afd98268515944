/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import static io.quorummq.demo.DemoStepRunner.expect;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.localcluster.ChildCluster;
import io.quorummq.localcluster.ChildNode;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Demonstrates failover on a running three-node cluster by killing the leader while messages are being sent. */
record FailoverDemo(
        ChildCluster<ChildNode> cluster,
        DemoStepRunner steps,
        InstantSource clock,
        LongSupplier nanoTime,
        RandomGenerator random) {
    private static final String QUEUE = "demo-flow";
    private static final int MESSAGES = 200;
    private static final int BATCH = 16;
    /** Timeouts that suffice on a heavily loaded machine. Progress is reported during the wait. */
    private static final Duration FLOW_MAX = Duration.ofMinutes(2);

    private static final Duration RECOVERY_MAX = ClusterDemoRun.STILL_MAX;
    private static final Duration DRAIN_WAIT = Duration.ofSeconds(1);

    /** Runs the demo with clients that know only the first of the given nodes, which must not be the leader. */
    void run(ChildNode leader, ClusterEndpoints access) throws Exception {
        steps.title("The leader fails while messages are being sent over all protocols");
        try (var core = steps.step("core: a producer logs in", () -> DemoJmsClient.core(access));
                var amqp = steps.step("AMQP: a producer logs in", () -> DemoJmsClient.amqp(access));
                var cmq = new CmqClient(
                        access.cmq().get(0), access.credential(), CmqClientSettings.DEFAULT, clock, random)) {
            var flow = new DemoTraffic(nanoTime);
            try (flow) {
                killLeader(leader, flow, cmq, core, amqp);
            }
            verifyNoMessageLoss(flow, cmq);
        }
    }

    private void killLeader(ChildNode leader, DemoTraffic flow, CmqClient cmq, DemoJmsClient core, DemoJmsClient amqp)
            throws Exception {
        steps.step(MESSAGES + " messages are acknowledged over CMQ, core and AMQP", () -> {
            cmq.createQueue(QUEUE, Map.of()).get();
            flow.add("CMQ", text -> cmq.sendMessage(QUEUE, text, Duration.ZERO).get());
            flow.add("core", text -> core.send(QUEUE, text));
            flow.add("AMQP", text -> amqp.send(QUEUE, text));
            return flow.awaitAcknowledged(MESSAGES, FLOW_MAX);
        });
        var killed = nanoTime.getAsLong();
        var next = steps.step(
                "kill -9 " + leader.pid() + ": the leader " + leader.label()
                        + " is killed, and another node is elected",
                cluster::stages,
                () -> {
                    leader.kill();
                    return cluster.awaitLeader(RECOVERY_MAX);
                });
        steps.step("messages are acknowledged again, by " + next.label(), () -> {
            flow.awaitAcknowledged(1, FLOW_MAX);
            return true;
        });
        steps.print("sending was interrupted for "
                + Duration.ofNanos(flow.lastAcknowledgement() - killed).toMillis() + " ms");
        steps.step("the CMQ, core and AMQP clients all continue at the same address", () -> {
            flow.awaitEveryClient(FLOW_MAX);
            return true;
        });
        steps.step(
                MESSAGES + " more messages are acknowledged while " + leader.label() + " is down",
                () -> flow.awaitAcknowledged(MESSAGES, FLOW_MAX));
        steps.step(leader.label() + " restarts and catches up while messages are being sent", cluster::stages, () -> {
            leader.start();
            cluster.awaitStarted(RECOVERY_MAX);
            return flow.awaitAcknowledged(MESSAGES, FLOW_MAX);
        });
    }

    private void verifyNoMessageLoss(DemoTraffic flow, CmqClient cmq) throws Exception {
        steps.title("Nothing was lost");
        var acknowledged = flow.acknowledged();
        var received = steps.step("CMQ:  all messages in the queue are received and deleted", () -> drain(cmq));
        steps.step("all " + acknowledged.size() + " acknowledged messages are among them", () -> {
            var lost = new TreeSet<>(acknowledged);
            lost.removeAll(received.keySet());
            expect("lost messages", new TreeSet<String>(), lost);
            return true;
        });
        var more = new TreeSet<>(received.keySet());
        more.removeAll(acknowledged);
        var twice = received.values().stream().filter(times -> times > 1).count();
        steps.print("of " + flow.unknown() + " interrupted sends, " + more.size() + " were stored anyway; " + twice
                + " messages were duplicated because a client resent them");
        steps.step("CMQ:  DeleteQueue " + QUEUE, () -> cmq.deleteQueue(QUEUE).get());
    }

    /**
     * Drains the queue and returns how often each body was received. The leader may change in the meantime, so
     * interrupted requests are retried.
     */
    private Map<String, Integer> drain(CmqClient cmq) throws Exception {
        var received = new HashMap<String, Integer>();
        var end = nanoTime.getAsLong() + RECOVERY_MAX.toNanos();
        while (true) {
            try {
                if (!consumeBatch(cmq, received) && isEmpty(cmq)) {
                    return received;
                }
                expect("the queue is drained in time", nanoTime.getAsLong() < end);
            } catch (ExecutionException cutOff) {
                if (nanoTime.getAsLong() > end) {
                    throw cutOff;
                }
            }
        }
    }

    private static boolean consumeBatch(CmqClient cmq, Map<String, Integer> received) throws Exception {
        var batch = cmq.batchReceiveMessage(QUEUE, BATCH, DRAIN_WAIT).get();
        if (batch.isEmpty()) {
            return false;
        }
        batch.forEach(message -> received.merge(message.body(), 1, Integer::sum));
        var handles = batch.stream().map(ReceivedMessage::receiptHandle).toList();
        expect(
                "failed deletes",
                List.of(),
                cmq.batchDeleteMessage(QUEUE, handles).get());
        return true;
    }

    private static boolean isEmpty(CmqClient cmq) throws Exception {
        var left = cmq.queueAttributes(QUEUE).get();
        return left.activeMessages() + left.inactiveMessages() == 0;
    }
}
