/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.endpoints.RandomNodes;
import io.quorummq.localcluster.FaultPrerequisite;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * A fault that clears, deletes and recreates queues while many producers send to them over all protocols. Other clients
 * must not be affected.
 */
final class QueueChurnFault implements Fault {
    private static final String CMQ = "churn-cmq";
    private static final String CORE = "churn-core";
    private static final String AMQP = "churn-amqp";
    private static final List<String> QUEUES = List.of(CMQ, CORE, AMQP);

    private static final int CMQ_SENDERS = 12;
    /** At 60 KB each, this many messages exceed what an address keeps in memory. */
    private static final int PAGED_MESSAGES = 400;

    private static final Duration PAGED_MAX = Duration.ofSeconds(20);
    private static final Duration SERVED_MAX = Duration.ofSeconds(60);

    private final Duration max;

    /**
     * Creates the fault.
     *
     * @param max no new round is started after this time
     */
    QueueChurnFault(Duration max) {
        this.max = max;
    }

    @Override
    public String name() {
        return "churn";
    }

    @Override
    public String description() {
        return "queues are cleared, deleted and recreated while many producers send to them";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public boolean targetsAnyShard() {
        return false;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var disks = DiskUsageSnapshot.of(context);
        var rounds = 0;
        try (var admin = new QueueAdmin(context)) {
            try (var flood = flood(context, admin.cmq())) {
                var end = System.nanoTime() + max.toNanos();
                do {
                    var paged = flood.accepted() + PAGED_MESSAGES;
                    FaultWaits.holdsWithin(context, PAGED_MAX, () -> flood.accepted() >= paged);
                    for (var queue : QUEUES) {
                        admin.perform("clear " + queue, cmq -> cmq.clearQueue(queue));
                        admin.perform("delete " + queue, cmq -> cmq.deleteQueue(queue));
                        admin.perform("create " + queue, cmq -> cmq.createQueue(queue, Map.of()));
                    }
                    rounds++;
                } while (System.nanoTime() < end);
                context.note(rounds + " rounds, " + flood.accepted() + " messages");
            }
            for (var queue : QUEUES) {
                admin.perform("delete " + queue, cmq -> cmq.deleteQueue(queue));
            }
        }
        var sent = context.acknowledged();
        FaultWaits.until(
                context,
                SERVED_MAX,
                "no send by other clients has been acknowledged",
                () -> context.acknowledged() > sent);
        context.awaitHealthy();
        new GatewayCheck(context).requireAllServe();
        disks.awaitReclaimed(context);
    }

    private static FloodingProducers flood(FaultContext context, CmqClient cmq) {
        var access = context.cluster().access();
        var flood = new FloodingProducers();
        for (var i = 0; i < CMQ_SENDERS; i++) {
            flood.add(cmq, CMQ);
        }
        var nodes = context.randomNodes();
        flood.add(nodes.factory(RandomNodes::core), access.credential(), CORE);
        flood.add(nodes.factory(order -> new JmsConnectionFactory(order.amqpUri())), access.credential(), AMQP);
        return flood;
    }
}
