/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.consumer;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.artemis.queue.EngineQueue;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.queue.QueueAttribute;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores which queues are paused, and the acknowledgement timeouts of qualified queues and of those that cannot have CMQ
 * attributes, such as subscriptions. Changes must be made one at a time, and block until they are durable.
 *
 * <p>Artemis' own persistent pause is not used, because it holds the queue's monitor while it waits for the write, and
 * only logs a failure.
 */
public final class DeliverySettings implements EnginePart, ActiveMQServerQueuePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(DeliverySettings.class);

    private static final String QUEUE_ID = "\\d{1,18}";

    /** Stands in for an unreadable number, and means a pause or no timeout. Any setting differs from it, and is stored. */
    private static final long UNREADABLE = -1;

    private final ActiveMQServer server;
    private final StoredNumbers pauses;
    private final StoredNumbers timeoutSeconds;

    public DeliverySettings(ActiveMQServer server, UnreadableItems unreadable) {
        this.server = server;
        this.pauses = new StoredNumbers(new KeyValueRecords("quorummq.paused", server::getStorageManager, unreadable));
        this.timeoutSeconds =
                new StoredNumbers(new KeyValueRecords("quorummq.ack-timeout", server::getStorageManager, unreadable));
    }

    @Override
    public void load() {
        pauses.load(id -> new Label(nameOf(id), "pause"));
        timeoutSeconds.load(id -> new Label(nameOf(id), "ack-timeout"));
        pauses.values.forEach((id, isPaused) -> {
            var binding = isPaused != 0 ? server.getPostOffice().findLocalBinding(id) : null;
            if (binding != null && binding.getQueue() instanceof EngineQueue pausable) {
                pausable.setPausedByOperator(true);
            }
        });
    }

    private String nameOf(String queueId) {
        var binding =
                queueId.matches(QUEUE_ID) ? server.getPostOffice().findLocalBinding(Long.parseLong(queueId)) : null;
        return binding == null ? queueId : binding.getUniqueName().toString();
    }

    /**
     * Pauses or resumes a queue. Resuming also ends a pause that was requested through Artemis' management.
     *
     * @param name the queue's name as the caller knows it
     */
    public void setPaused(Queue queue, String name, boolean isPaused) throws Exception {
        store(pauses, queue, name, isPaused ? 1 : 0);
        ((EngineQueue) queue).setPausedByOperator(isPaused);
        if (!isPaused) {
            queue.resume();
            queue.forceDelivery(); // A paused queue reads no pages.
        }
    }

    /** Sets the timeout of a qualified queue or one without CMQ attributes. Zero removes it. */
    public void setAckTimeout(Queue queue, String name, Duration timeout) throws Exception {
        store(timeoutSeconds, queue, name, timeout.toSeconds());
    }

    /** Returns the acknowledgement timeout of any queue, or zero if it has none. */
    public Duration ackTimeout(Queue queue) {
        long attribute = queue instanceof GateQueue gate
                ? gate.rules()
                        .record()
                        .map(record -> QueueAttribute.ACK_TIMEOUT.of(record.attributes()))
                        .orElse(0L)
                : 0;
        return Duration.ofSeconds(attribute > 0 ? attribute : Math.max(0, timeoutSeconds.of(queue)));
    }

    private void store(StoredNumbers setting, Queue queue, String name, long value) throws Exception {
        if (setting.of(queue) == value) {
            return;
        }
        if (!queue.isDurable() || queue.isTemporary()) {
            throw CmqError.PARAMETERS_ERROR.because("queueName", name, "a durable queue or subscription");
        }
        setting.store(queue, value);
    }

    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        try {
            pauses.delete(queue);
            timeoutSeconds.delete(queue);
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete the delivery settings of deleted queue {}; they remain in the journal",
                    queue.getName(),
                    e);
        }
    }

    /** One number for each queue ID. A return to zero is stored too, because a deletion is not durable at once. */
    private static final class StoredNumbers {
        private final KeyValueRecords records;
        private final Map<Long, Long> values = new ConcurrentHashMap<>();

        StoredNumbers(KeyValueRecords records) {
            this.records = records;
        }

        void load(Function<String, Label> labels) {
            records.forEach((queue, value) -> values.put(Long.valueOf(queue), Long.valueOf(value)), (queue, value) -> {
                if (queue.matches(QUEUE_ID)) {
                    values.put(Long.valueOf(queue), UNREADABLE);
                }
                return labels.apply(queue);
            });
        }

        long of(Queue queue) {
            return values.getOrDefault(queue.getID(), 0L);
        }

        void store(Queue queue, long value) throws Exception {
            records.store(String.valueOf(queue.getID()), Long.toString(value));
            values.put(queue.getID(), value);
        }

        void delete(Queue queue) throws Exception {
            if (values.remove(queue.getID()) != null) {
                records.delete(String.valueOf(queue.getID()));
            }
        }
    }
}
