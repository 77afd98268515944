/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.push;

import io.quorummq.core.artemis.deadletter.DeadLetters;
import io.quorummq.core.artemis.part.QueueAddress;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.trace.Stage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQQueueExistsException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes messages out of a subscription that its endpoint will not take. */
final class DeadPushes {
    private static final Logger LOG = LoggerFactory.getLogger(DeadPushes.class);
    private static final Duration WARNING_PAUSE = Duration.ofMinutes(1);

    private final ActiveMQServer server;
    private final DeadLetters deadLetters;
    private final InstantSource clock;
    private long lost;
    private Instant nextWarning = Instant.MIN;

    enum Outcome {
        /** Its dead-letter queue has the message. */
        KEPT,
        /** There is no dead-letter queue for it. */
        LOST,
        /** Its dead-letter queue does not take the message now. */
        STAYS
    }

    DeadPushes(ActiveMQServer server, InstantSource clock) {
        this.server = server;
        this.deadLetters = new DeadLetters(server, clock);
        this.clock = clock;
    }

    /** @param own the dead-letter queue of the subscription; one that is gone counts as none */
    Outcome giveUp(GateQueue queue, MessageReference ref, Optional<QueueName> own, String reason) throws Exception {
        var target = own.map(QueueAddress::of).filter(name -> server.locateQueue(name) != null);
        if (target.isPresent()) {
            return deadLetters.move(queue, ref, target.get(), reason, false) ? Outcome.KEPT : Outcome.STAYS;
        }
        var settings = server.getAddressSettingsRepository()
                .getMatch(queue.getAddress().toString());
        if (deadLetters.canTake(settings)) {
            return movedAsConfigured(queue, ref, settings, reason) ? Outcome.KEPT : Outcome.STAYS;
        }
        queue.trace().leavesAs(ref, Stage.DELETED, reason);
        queue.acknowledge(null, ref, AckReason.KILLED, null, false);
        warn(queue, reason);
        return Outcome.LOST;
    }

    /** Of a dead endpoint there may be thousands a second. */
    private synchronized void warn(GateQueue queue, String reason) {
        lost++;
        if (clock.instant().isBefore(nextWarning)) {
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
        nextWarning = clock.instant().plus(WARNING_PAUSE);
    }

    private boolean movedAsConfigured(GateQueue queue, MessageReference ref, AddressSettings settings, String reason)
            throws Exception {
        if (settings.isAutoCreateDeadLetterResources()) {
            makeQueue(queue.getAddress(), settings);
        }
        queue.incDelivering(ref); // as those are that other consumers give up
        if (deadLetters.moveAsConfigured(queue, ref, settings.getDeadLetterAddress(), reason)) {
            return true;
        }
        queue.decDelivering(ref);
        return false;
    }

    /** As Artemis makes one for each address where {@code broker.xml} asks for it. */
    private void makeQueue(SimpleString address, AddressSettings settings) throws Exception {
        var name = settings.getDeadLetterQueuePrefix().concat(address).concat(settings.getDeadLetterQueueSuffix());
        if (server.locateQueue(name) != null) {
            return;
        }
        try {
            server.createQueue(
                    QueueConfiguration.of(name)
                            .setAddress(settings.getDeadLetterAddress())
                            .setFilterString(Message.HDR_ORIGINAL_ADDRESS + " = '" + address + "'")
                            .setAutoCreated(true)
                            .setAutoCreateAddress(true),
                    true);
        } catch (ActiveMQQueueExistsException madeMeanwhile) {
            // all the better
        }
    }
}
