/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.push;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.deadletter.DeadLetterTargets.Target;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.trace.QueueTrace.Removal;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.trace.TraceStage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dead-letters or discards the messages of a subscription that could not be pushed to its endpoint. */
final class FailedPushHandler {
    private static final Logger LOG = LoggerFactory.getLogger(FailedPushHandler.class);

    private final ActiveMQServer server;
    private final DeadLetters deadLetters;
    private final TenantResolver owners;
    private final LogLimiter warnings;
    private long lost;

    enum Outcome {
        /** The message was moved to a dead-letter queue. */
        KEPT,
        /** The message was discarded because there is no dead-letter queue. */
        LOST,
        /** The message stays in its queue because the dead-letter queue cannot accept it now. */
        STAYS
    }

    FailedPushHandler(ActiveMQServer server, TenantResolver owners, InstantSource clock) {
        this.server = server;
        this.deadLetters = DeadLetters.of(server);
        this.owners = owners;
        this.warnings = new LogLimiter(Duration.ofMinutes(1), clock);
    }

    /**
     * Moves a message to a dead-letter queue, or discards it if there is none.
     *
     * @param own the subscription's dead-letter queue, which is ignored if it has been deleted
     */
    Outcome deadLetterOrDiscard(GateQueue queue, MessageReference ref, Optional<QueueName> own, String reason)
            throws Exception {
        var target = own.map(QueueAddress::of)
                .filter(name -> server.locateQueue(name) != null || owners.isRemote(name.toString()))
                .map(Target::queue);
        if (target.isEmpty()) {
            target = deadLetters.targets().configuredOrCreated(queue, ref.getMessage());
        }
        if (target.isPresent()) {
            return deadLetters.move(queue, ref, target.get(), new DeadLetters.Cause(reason), false)
                    ? Outcome.KEPT
                    : Outcome.STAYS;
        }
        RemovalReasons.state(ref, MessageEnd.PUSH_FAILED);
        queue.remove(null, ref, AckReason.KILLED, false, new Removal(TraceStage.DELETED, reason));
        warn(queue, reason);
        return Outcome.LOST;
    }

    /** Logs a rate-limited warning, because an unreachable endpoint can cause thousands of discards per second. */
    private synchronized void warn(GateQueue queue, String reason) {
        lost++;
        if (!warnings.allows()) {
            return;
        }
        LOG.warn(
                "Topic {}, queue {}: discarded {} messages that could not be pushed to the endpoint"
                        + " (last reason: {}). Configure a dead-letter queue for the subscription to keep such"
                        + " messages",
                queue.getAddress(),
                queue.getName(),
                lost,
                reason);
        lost = 0;
    }
}
