/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.probe.SendProbe;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Helpers with which faults wait for conditions. */
final class FaultWaits {
    /** The time within which a cluster must be healthy again, and a node that is expected to exit must have exited. */
    static final Duration RECOVERY_MAX = Duration.ofSeconds(90);

    private static final Duration POLL = Duration.ofMillis(100);

    private FaultWaits() {}

    /** Waits until the condition holds. After the timeout, the given description is reported as a long outage. */
    static void until(FaultContext context, Duration max, String what, Condition condition) throws Exception {
        until(context, max, () -> "after %d s %s".formatted(max.toSeconds(), what), condition);
    }

    /** Like the other {@code until}, with a complete description that is created after the timeout. */
    static void until(FaultContext context, Duration max, Supplier<String> outage, Condition condition)
            throws Exception {
        context.awaitRecovery(
                max, time -> holdsWithin(context, time, condition) ? Optional.empty() : Optional.of(outage.get()));
    }

    /** Waits for a condition on which safety depends. The timeout fails every run, even one that allows long outages. */
    static void require(FaultContext context, Duration max, Supplier<String> otherwise, Condition condition)
            throws Exception {
        if (!holdsWithin(context, max, condition)) {
            throw new FaultFailure("after %d s %s".formatted(max.toSeconds(), otherwise.get()));
        }
    }

    /** Waits for a consumer's next message. After the timeout, the given description is reported as a long outage. */
    static void awaitMessage(FaultContext context, MessageConsumer consumer, Duration max, String outage)
            throws JMSException {
        context.awaitRecovery(
                max, time -> consumer.receive(time.toMillis()) == null ? Optional.of(outage) : Optional.empty());
    }

    /** Returns whether the condition became true within the given time. */
    static boolean holdsWithin(FaultContext context, Duration max, Condition condition) throws Exception {
        return new Poller(System::nanoTime, context::pause).until(max, POLL, condition::holds);
    }

    /** Waits for a node to exit on its own, and returns its exit code. */
    static int awaitExit(FaultContext context, LocalNode node, String why) throws Exception {
        require(
                context,
                RECOVERY_MAX,
                () -> "%s is still running although %s:%n%s".formatted(node.label(), why, node.recentOutput()),
                () -> !node.isAlive());
        return node.exitCode().orElseThrow();
    }

    /** A condition to wait for. */
    interface Condition {
        boolean holds() throws Exception;
    }

    /** Waits until every producer of the probes has had a send confirmed. */
    static void awaitProbes(FaultContext context, Collection<SendProbe> probes) throws InterruptedException {
        for (var probe : probes) {
            context.awaitRecovery(RECOVERY_MAX, max -> {
                try {
                    probe.awaitService(max);
                    return Optional.empty();
                } catch (TimeoutException e) {
                    return Optional.of(String.valueOf(e.getMessage()));
                }
            });
        }
    }
}
