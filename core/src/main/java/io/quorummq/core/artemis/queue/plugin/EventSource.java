/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.plugin;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.commit.AfterCommit;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.artemis.storage.message.MessageMetadataReader;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.plugin.BrokerEvent;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** Turns the hooks of Artemis, which run before a change is durable, into events that follow its commit. */
final class EventSource implements SendStep, ActiveMQServerMessagePlugin, ActiveMQServerQueuePlugin {
    private static final int IS_POSTPONED = TransactionProperty.IS_POSTPONED.index();

    private static final int DEAD_LETTER_SOURCE = TransactionProperty.DEAD_LETTER_SOURCE.index();
    private static final int ID_LENGTH_MAX = 256;

    private final ActiveMQServer server;
    private final Function<String, TenantName> owners;
    private final InstantSource clock;
    private final Consumer<BrokerEvent> listeners;

    private record Event(
            BrokerEvent.Type type,
            Instant time,
            String tenant,
            String destination,
            String queue,
            String messageId,
            String producerMessageId)
            implements BrokerEvent {}

    /** The queues that are about to get a message. */
    private record Arrival(List<Queue> queues, String messageId, String producerMessageId) {}

    EventSource(
            ActiveMQServer server,
            Function<String, TenantName> owners,
            InstantSource clock,
            Consumer<BrokerEvent> listeners) {
        this.server = server;
        this.owners = owners;
        this.clock = clock;
        this.listeners = listeners;
    }

    /** Notes that the acknowledgements of a transaction only move messages to a delay bucket. */
    static void markPostponed(Transaction tx) {
        tx.putProperty(IS_POSTPONED, true);
    }

    private static boolean isReported(Queue queue) {
        return InternalQueues.of(queue.getName())
                .map(kind -> kind == InternalQueues.PUSH)
                .orElse(!queue.isInternalQueue()
                        && !queue.getName().toString().startsWith(MQTTUtil.MQTT_RETAIN_ADDRESS_PREFIX));
    }

    @Override
    public void beforeStore(Message message, RoutingContext context) {
        var tx = context.getTransaction();
        if (tx != null) {
            MessageMapper.deadLetter(message)
                    .ifPresent(letter -> tx.putProperty(DEAD_LETTER_SOURCE, letter.sourceQueue()));
        }
        var queues = MessageRouter.queuesOf(context).stream()
                .filter(queue -> isReported(queue)
                        && !(queue.getPagingStore() instanceof EnginePagingStore pages && pages.dropsMessages()))
                .toList();
        message.setUserContext(Arrival.class, new Arrival(queues, idOf(message), producerIdOf(message)));
    }

    @Override
    public void afterStore(Message message, RoutingContext context, RoutingStatus result) {
        if (message.getUserContext(Arrival.class) instanceof Arrival arrival) {
            message.setUserContext(Arrival.class, null);
            if (result == RoutingStatus.OK) {
                for (var queue : arrival.queues()) {
                    publish(
                            context.getTransaction(),
                            BrokerEvent.Type.MESSAGE_STORED,
                            queue,
                            arrival.messageId(),
                            arrival.producerMessageId());
                }
            }
        }
    }

    @Override
    public void messageAcknowledged(
            @Nullable Transaction tx, MessageReference ref, AckReason reason, @Nullable ServerConsumer consumer) {
        var queue = ref.getQueue();
        if (!isReported(queue) || (tx != null && tx.getProperty(IS_POSTPONED) != null)) {
            return;
        }
        var type = switch (reason) {
            case NORMAL -> BrokerEvent.Type.MESSAGE_ACKNOWLEDGED;
            case EXPIRED -> BrokerEvent.Type.MESSAGE_EXPIRED;
            // A purge and a move have this reason too, but route no dead letter.
            case KILLED ->
                tx != null && queue.getName().toString().equals(tx.getProperty(DEAD_LETTER_SOURCE))
                        ? BrokerEvent.Type.MESSAGE_DEAD_LETTERED
                        : null;
            case REPLACED -> null;
        };
        if (type != null) {
            var message = ref.getMessage();
            publish(tx, type, queue, idOf(message), producerIdOf(message));
        }
    }

    @Override
    public void afterCreateQueue(Queue queue) {
        if (isReported(queue)) {
            publish(null, BrokerEvent.Type.QUEUE_CREATED, queue, "", "");
        }
    }

    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        if (isReported(queue)) {
            publish(null, BrokerEvent.Type.QUEUE_DELETED, queue, "", "");
        }
    }

    private static String idOf(Message message) {
        return MessageMapper.visibleId(message, message.getMessageID()).toString();
    }

    private static String producerIdOf(Message message) {
        var id = Objects.toString(MessageMetadataReader.producerMessageId(message), "");
        return id.length() > ID_LENGTH_MAX ? id.substring(0, ID_LENGTH_MAX) : id;
    }

    private void publish(
            @Nullable Transaction tx, BrokerEvent.Type type, Queue queue, String messageId, String producerMessageId) {
        var address = queue.getAddress().toString();
        var tenant = owners.apply(address).value();
        AfterCommit.run(
                server.getStorageManager(),
                tx,
                () -> listeners.accept(new Event(
                        type,
                        clock.instant(),
                        tenant,
                        address,
                        queue.getName().toString(),
                        messageId,
                        producerMessageId)),
                () -> {});
    }
}
