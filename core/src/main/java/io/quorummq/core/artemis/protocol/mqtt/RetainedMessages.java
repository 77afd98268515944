/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.artemis.message.selector.PredicateMessageFilter;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.send.RejectedSends;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.queue.MessageEnd;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the retained message of each MQTT topic in its own queue. A new value is added before the older ones are
 * deleted, so a crash can leave several values but never none; the one with the highest id is current. Until that
 * cleanup, an empty message represents a deleted value.
 */
final class RetainedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedMessages.class);
    private static final int LOCKS = 64;

    private final ActiveMQServer server;
    private final TenantResolver owners;

    /** The newest value of each queue, for as long as it may not be visible in the queue yet. */
    private final Map<Queue, RetainedValue> arriving = new ConcurrentHashMap<>();

    /** The newest durable value of each queue whose older values have not been deleted yet. */
    private final Map<Queue, RetainedValue> superseding = new ConcurrentHashMap<>();

    /** Striped locks that prevent a value from being deleted while it is being copied. */
    private final List<Object> locks =
            IntStream.range(0, LOCKS).mapToObj(i -> new Object()).toList();

    /** Held for reading from the routing of a message until it is retained, so that a new subscriber gets one of the two. */
    private final ReadWriteLock publishing = new ReentrantReadWriteLock();

    private @Nullable Executor cleaner;
    private volatile boolean isClosed;

    RetainedMessages(ActiveMQServer server, TenantResolver owners) {
        this.owners = owners;
        this.server = server;
    }

    /** Sends a message, and then {@linkplain #update retains} it unless it was rejected. */
    void publish(Message message, @Nullable Transaction tx, MqttClientSession.Step send) throws Exception {
        if (!message.getBooleanProperty(MQTTUtil.MQTT_MESSAGE_RETAIN_KEY)) {
            send.run();
            return;
        }
        publishing.readLock().lock();
        try {
            send.run();
            if (!RejectedSends.isDeadLettered(message)) {
                update(message, tx);
            }
        } finally {
            publishing.readLock().unlock();
        }
    }

    /**
     * Retains a message that was published with the retain flag, regardless of its QoS, and ignores all others. A
     * message for another shard is retained there.
     *
     * @param tx the transaction of the message, or null if it has none
     */
    void update(Message published, @Nullable Transaction tx) throws Exception {
        if (!published.getBooleanProperty(MQTTUtil.MQTT_MESSAGE_RETAIN_KEY)
                || owners.isRemote(published.getAddress())) {
            return;
        }
        var address = server.getAddressInfo(published.getAddressSimpleString());
        if (address != null && address.isTemporary()) {
            return; // sending there needs no permission, and the value would outlive the address
        }
        var name = MQTTUtil.MQTT_RETAIN_ADDRESS_PREFIX + DoubleColons.escape(published.getAddress());
        var queue = server.locateQueue(name);
        if (queue == null && !isEmpty(published)) {
            queue = server.createQueue(QueueConfiguration.of(name).setAutoCreated(true), true);
        }
        if (queue != null) {
            store(published, queue, tx);
        }
        var earlier = name.equals(earlierAddress(name)) ? null : server.locateQueue(DoubleColons.unescape(name));
        if (earlier != null && earlier.getAddress().toString().equals(earlierAddress(name))) {
            var deletion = new CoreMessage(0, 0).setAddress(published.getAddress());
            deletion.getBodyBuffer().clear();
            store(deletion, earlier, tx);
        }
    }

    /** Releases up to 0.4.0 have kept the value of the topic {@code a::b} in a queue {@code b} at the address for {@code a}. */
    private static String earlierAddress(String address) {
        return CompositeAddress.extractAddressName(DoubleColons.unescape(address));
    }

    private void store(Message published, Queue queue, @Nullable Transaction tx) throws Exception {
        var storage = server.getStorageManager();
        var message = LargeServerMessageImpl.checkLargeMessage(
                published.copy(storage.generateID()).setDurable(true), storage);
        var used = tx == null ? new TransactionImpl(storage) : tx;
        try {
            add(queue, new RetainedValue(message, message.getMessageID()), used);
            if (tx == null) {
                used.commit();
            }
        } catch (Exception e) {
            used.tryRollback();
            throw e;
        }
    }

    private void add(Queue queue, RetainedValue value, Transaction tx) throws Exception {
        MQTTUtil.sendMessageDirectlyToQueue(
                server.getStorageManager(), server.getPostOffice(), value.message(), queue, tx);
        arriving.merge(queue, value, RetainedValue::newer);
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterCommit(Transaction committed) {
                if (superseding.merge(queue, value, RetainedValue::newer).id() == value.id()) {
                    cleaner().execute(() -> deleteSuperseded(queue));
                } else {
                    arriving.remove(queue, value);
                }
            }

            @Override
            public void afterRollback(Transaction rolledBack) {
                arriving.remove(queue, value);
            }
        });
    }

    private synchronized Executor cleaner() {
        if (cleaner == null) {
            cleaner = server.getExecutorFactory().getExecutor();
        }
        return cleaner;
    }

    private void deleteSuperseded(Queue queue) {
        var newest = superseding.remove(queue);
        if (newest == null || isClosed) {
            return;
        }
        synchronized (lockOf(queue)) {
            try {
                server.getStorageManager().clearContext();
                RemovalReasons.during(
                        MessageEnd.REPLACED,
                        () -> queue.deleteMatchingReferences(
                                new PredicateMessageFilter(message -> message.getMessageID() < newest.id())));
                if (isEmpty(newest.message())) {
                    queue.deleteMatchingReferences(
                            new PredicateMessageFilter(message -> message.getMessageID() == newest.id()));
                }
            } catch (Exception e) {
                LOG.debug("Failed to delete old messages of {}. Will retry with its next message.", queue.getName(), e);
            } finally {
                arriving.remove(queue, newest);
            }
        }
    }

    /** Adds the retained messages of all topics that match this address to the queue of a subscription. */
    void copyTo(Queue subscription, SimpleString address) throws Exception {
        awaitPublishers();
        var storage = server.getStorageManager();
        var tx = new TransactionImpl(storage);
        try {
            var pattern = MQTTUtil.MQTT_RETAIN_ADDRESS_PREFIX + TopicFilters.widened(address, wildcards());
            var names = new LinkedHashSet<>(queuesAt(pattern));
            if (!pattern.equals(earlierAddress(pattern))) {
                names.addAll(queuesAt(earlierAddress(pattern)));
            }
            for (var name : names) {
                var queue = server.locateQueue(name);
                var copy = queue == null
                        ? Optional.<Message>empty()
                        : copyOfNewest(queue, address, subscription.getFilter());
                if (copy.isPresent()) {
                    copy.get().putStringProperty(MQTTUtil.MQTT_MESSAGE_RETAIN_INITIAL_DISTRIBUTION_KEY, (String) null);
                    MQTTUtil.sendMessageDirectlyToQueue(storage, server.getPostOffice(), copy.get(), subscription, tx);
                }
            }
            tx.commit();
        } catch (Exception e) {
            tx.tryRollback();
            throw e;
        }
    }

    /** Waits until the messages that have been routed so far are retained. */
    @SuppressWarnings("LockNotBeforeTry")
    private void awaitPublishers() {
        publishing.writeLock().lock();
        publishing.writeLock().unlock();
    }

    private List<SimpleString> queuesAt(String pattern) throws Exception {
        return server.bindingQuery(SimpleString.of(pattern)).getQueueNames();
    }

    private Optional<Message> copyOfNewest(Queue queue, SimpleString pattern, @Nullable Filter selector) {
        synchronized (lockOf(queue)) {
            var newest = arriving.get(queue);
            try (var stored = queue.browserIterator()) {
                while (stored.hasNext()) {
                    var ref = stored.next();
                    if (newest == null || ref.getMessageID() > newest.id()) {
                        newest = new RetainedValue(ref.getMessage(), ref.getMessageID());
                    }
                }
            }
            return Optional.ofNullable(newest)
                    .map(RetainedValue::message)
                    .filter(message -> !isEmpty(message) && !message.isExpired())
                    .filter(message -> TopicFilters.matches(topicOf(queue, message), pattern, wildcards()))
                    // The selector keeps the topics that begin with $ from a filter that begins with a wildcard.
                    .filter(message -> selector == null || selector.match(message))
                    .map(message -> message.copy(server.getStorageManager().generateID()));
        }
    }

    /** Returns the address of a value's topic. A queue at an {@link #earlierAddress} can have the value of any topic. */
    private static String topicOf(Queue queue, Message value) {
        var name = queue.getName().toString();
        return name.startsWith(MQTTUtil.MQTT_RETAIN_ADDRESS_PREFIX)
                ? name.substring(MQTTUtil.MQTT_RETAIN_ADDRESS_PREFIX.length())
                : DoubleColons.escape(Objects.toString(value.getAddress(), ""));
    }

    private static boolean isEmpty(Message message) {
        return !message.isLargeMessage() && message instanceof ICoreMessage core && core.getBodyBufferSize() == 0;
    }

    private WildcardConfiguration wildcards() {
        return server.getConfiguration().getWildcardConfiguration();
    }

    private Object lockOf(Queue queue) {
        return locks.get(Math.floorMod(queue.getID(), LOCKS));
    }

    void close() {
        isClosed = true;
    }

    private record RetainedValue(Message message, long id) {
        RetainedValue newer(RetainedValue other) {
            return other.id > id ? other : this;
        }
    }
}
