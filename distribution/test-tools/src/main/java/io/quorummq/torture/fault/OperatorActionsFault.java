/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.endpoints.RandomNodes;
import io.quorummq.localcluster.FaultPrerequisite;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * A fault in which an operator creates, changes, clears and deletes separate queues whose names closely resemble those
 * of the load. Each queue must hold exactly what the actions imply, and the load must not be affected.
 */
final class OperatorActionsFault implements Fault {
    private static final int PUBLISHED = 10;

    private final Duration max;

    /**
     * Creates the fault.
     *
     * @param max no new round is started after this time
     */
    OperatorActionsFault(Duration max) {
        this.max = max;
    }

    @Override
    public String name() {
        return "operator";
    }

    @Override
    public String description() {
        return "an operator changes, clears, creates and deletes queues and topics whose names resemble those"
                + " of the load";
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
        var rounds = 0;
        try (var admin = new QueueAdmin(context)) {
            var end = System.nanoTime() + max.toNanos();
            do {
                var name = RandomChoices.one(context.random(), context.queues());
                context.note("using names similar to " + name);
                runRound(context, admin, name);
                rounds++;
            } while (System.nanoTime() < end);
        }
        context.note(rounds + " rounds");
        context.awaitHealthy();
    }

    private static void runRound(FaultContext context, QueueAdmin admin, String name) throws Exception {
        var mark = Long.toString(context.random().nextLong() >>> 1, Character.MAX_RADIX) + "-";
        var twin = new VerifiedQueue(admin, name.toUpperCase(Locale.ROOT), "twin-" + mark);
        var copy = new VerifiedQueue(admin, name + "-copy", "copy-" + mark);
        var dead = new VerifiedQueue(admin, name + "-copy-dead", "dead-" + mark);
        var own = List.of(twin, copy, dead);
        var settings = admin.settings(name);

        autoCreateOverJms(context, twin);
        dead.create(Map.of());
        copy.create(Map.of(
                "deadLetterQueueName",
                dead.name(),
                "policy",
                "0",
                "maxReceiveCount",
                "1",
                "visibilityTimeout",
                VerifiedQueue.LONG_SECONDS));
        List<Step> steps = List.of(
                () -> twin.set("visibilityTimeout", "5"),
                () -> copy.set("msgRetentionSeconds", "600"),
                () -> copy.deadLetterAll(dead),
                twin::clear,
                dead::clear,
                () -> {
                    twin.delete();
                    autoCreateOverJms(context, twin);
                });
        var first = context.random().nextInt(steps.size());
        try (var topic = new SameNameTopic(context.randomNodes().next(), name, "topic-" + mark)) {
            for (var i = 0; i < steps.size(); i++) {
                for (var queue : own) {
                    queue.fill();
                }
                topic.publish(PUBLISHED);
                steps.get((first + i) % steps.size()).take();
                for (var queue : own) {
                    queue.requireExpectedCount();
                }
            }
        }
        for (var queue : own) {
            queue.drainAndVerify();
            queue.delete();
        }
        if (!admin.settings(name).equals(settings)) {
            throw new FaultFailure("the settings of queue " + name
                    + " have changed although only other queues were modified; they were: " + settings);
        }
    }

    /** Auto-creates a queue the way an application does, by consuming from it. */
    private static void autoCreateOverJms(FaultContext context, VerifiedQueue queue) throws JMSException {
        var access = context.randomNodes().next();
        var login = access.credential();
        try (var connection = RandomNodes.core(access).createConnection(login.secretId(), login.secretKey());
                var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue(queue.name()))) {
            consumer.receiveNoWait();
        }
    }

    private interface Step {
        void take() throws Exception;
    }
}
