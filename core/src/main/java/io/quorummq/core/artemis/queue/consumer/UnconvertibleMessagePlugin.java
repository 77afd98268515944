/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.consumer;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.message.convert.StoredBody;
import io.quorummq.core.artemis.message.convert.UnconvertibleMessageHandler;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import java.time.InstantSource;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a message that cannot be converted for its consumer by moving it to the queue's dead-letter destination. If
 * there is none, the message stays in the queue for consumers of other protocols and is not offered to this consumer
 * again. A message whose file could not be read always stays, because the fault is not in its content.
 */
public final class UnconvertibleMessagePlugin implements UnconvertibleMessageHandler, ActiveMQServerMessagePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(UnconvertibleMessagePlugin.class);
    private static final int REASON_CHARACTERS_MAX = 300;

    private final ActiveMQServer server;
    private final InstantSource clock;

    /**
     * Creates the handler.
     *
     * @param clock the cluster clock
     */
    public UnconvertibleMessagePlugin(ActiveMQServer server, InstantSource clock) {
        this.server = server;
        this.clock = clock;
    }

    /**
     * Removes the message from the consumer asynchronously, because the caller is in the middle of delivering to it.
     * Deliveries are paused until then, because a core client's acknowledgement also covers all earlier messages.
     */
    @Override
    public void handleUnconvertible(ServerConsumer consumer, MessageReference ref, Throwable reason) {
        if (!consumer.isBrowseOnly()) {
            var queue = ref.getQueue();
            ConsumerRejections.of(consumer).hold(true);
            queue.getExecutor().execute(() -> handleUnconvertible(queue, consumer, ref.getMessageID(), reason));
        }
    }

    private void handleUnconvertible(Queue queue, ServerConsumer consumer, long id, Throwable reason) {
        var refusals = ConsumerRejections.of(consumer);
        try {
            var ref = consumer.removeReferenceByID(id);
            if (ref == null) {
                return; // The consumer has closed and released the message.
            }
            var isOfDisk = StoredBody.isReadFailure(reason);
            LOG.warn(
                    "Queue {}: message {} {} left for other consumers: {}",
                    queue.getName(),
                    id,
                    isOfDisk
                            ? "cannot be read from the disk and is"
                            : "cannot be converted for a consumer and will be dead-lettered or",
                    LineSanitizer.of(reason.toString(), REASON_CHARACTERS_MAX));
            consumer.metricsAcknowledge(ref, null);
            if (isOfDisk || !isDeadLettered(queue, ref)) {
                ConsumerRejections.reject(consumer, ref);
                ref.decrementDeliveryCount();
                queue.cancel(ref, clock.millis());
            }
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to remove unconvertible message {} from its consumer."
                            + " The message may stay unavailable to other consumers until that consumer closes.",
                    queue.getName(),
                    id,
                    e);
        } finally {
            refusals.hold(false);
            queue.resetAllIterators(); // Revisit the messages that were skipped while deliveries were paused.
            queue.deliverAsync();
        }
    }

    private boolean isDeadLettered(Queue queue, MessageReference ref) {
        var deadLetters = DeadLetters.of(server);
        return deadLetters.moveDelivered(
                queue, ref, deadLetters.targets().of(queue), new DeadLetters.Cause("cannot be converted"));
    }

    @Override
    public boolean canAccept(ServerConsumer consumer, MessageReference ref) {
        return ConsumerRejections.allow(consumer, ref);
    }
}
