/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.artemis.extension.DeferredQueues;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.memory.MemoryAlarm;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerAddressPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBindingPlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Enforces {@code queues-max}. Every queue and subscription counts as one, and so does an address that has neither.
 * Queues that are already stored, declared in {@code broker.xml} or needed by the broker itself are never rejected.
 */
public final class QueueLimit implements ActiveMQServerAddressPlugin, ActiveMQServerBindingPlugin {
    /** OpenWire and MQTT clients need queues on these addresses to connect and to acknowledge, also during a memory alarm. */
    private static final List<String> PROTOCOL_PREFIXES = List.of(OpenWire.ADVISORY_PREFIX, "$sys.mqtt.");

    private static final SimpleString MQTT_SESSION_STORE = SimpleString.of("$sys.mqtt.sessions");

    private final ActiveMQServer server;
    private final long max;
    private final MemoryAlarm alarm;
    private final RejectionRecorder rejections;
    private final DeferredQueues deferred;

    /** The number of bindings of each address. */
    private final Map<SimpleString, Integer> bindings = new HashMap<>();

    private long used;

    /**
     * Whether a queue is being created that was admitted together with its address. Guarded by the post office's
     * monitor.
     */
    private boolean isCreatingQueue;

    QueueLimit(
            ActiveMQServer server, long max, MemoryAlarm alarm, RejectionRecorder rejections, DeferredQueues deferred) {
        this.deferred = deferred;
        this.server = server;
        this.max = max;
        this.alarm = alarm;
        this.rejections = rejections;
    }

    /**
     * Creates a queue if the limit allows it. Every queue that is not loaded from the journal is created through this
     * method.
     */
    public <T> T create(QueueConfiguration queue, Callable<T> creation) throws Exception {
        var postOffice = server.getPostOffice();
        if (postOffice == null) {
            return creation.call(); // The engine has stopped.
        }
        synchronized (postOffice) {
            if (!isCreatingQueue && !isExempt(queue)) {
                requireCapacity(queue, "a new queue");
            }
            var wasCreating = isCreatingQueue;
            isCreatingQueue = true;
            try {
                return creation.call();
            } finally {
                isCreatingQueue = wasCreating;
            }
        }
    }

    /**
     * Returns whether the queue is exempt from the limit. The queue for a dead-lettered or delayed message must always
     * be created, or the message would be lost.
     */
    private boolean isExempt(QueueConfiguration queue) {
        var address = queue.getAddress();
        if (!server.isStarted()
                || queue.getName() == null
                || queue.isInternal()
                || InternalQueues.of(queue.getName()).isPresent()) {
            return true;
        }
        var settings = server.getAddressSettingsRepository().getMatch(address.toString());
        var filter = queue.getFilterString();
        return address.equals(settings.getDeadLetterAddress())
                || address.equals(settings.getExpiryAddress())
                || (queue.isAutoCreated() && filter != null && filter.startsWith(Message.HDR_ORIGINAL_ADDRESS));
    }

    /** Checks the limit for a new address. Called with the post office's monitor held. */
    @Override
    public void beforeAddAddress(AddressInfo address, boolean reload) throws ActiveMQException {
        if (!reload && !isCreatingQueue && server.isStarted() && !address.isInternal()) {
            requireCapacityForAddress(address.getName(), "a new address");
        }
    }

    /** Rejects a new queue that would exceed the limit. Used for client queues, which are never exempt. */
    public void requireCapacity(QueueConfiguration queue, String client) throws ActiveMQException {
        if (queue.getName() != null && server.getPostOffice().getBinding(queue.getName()) == null) {
            admit(queue.getAddress(), isUnbound(queue.getAddress()) ? 0 : 1, client);
        }
    }

    /** Rejects a new address that would exceed the limit. */
    public void requireCapacityForAddress(SimpleString address, String client) throws ActiveMQException {
        if (server.getAddressInfo(address) == null) {
            admit(address, 1, client);
        }
    }

    /** Rejects another queue or subscription on this address with the given CMQ error if it would exceed the limit. */
    public void requireCapacityAt(SimpleString address, CmqError error) {
        try {
            admit(address, isUnbound(address) ? 0 : 1, "a CMQ API request");
        } catch (ActiveMQException rejected) {
            // Callers retry after an internal error, and the alarm clears on its own.
            var reason = String.valueOf(rejected.getMessage());
            throw alarm.isRaised()
                    ? CmqError.INTERNAL_ERROR.explained(reason).withKind(ErrorKind.UNAVAILABLE)
                    : error.explained(reason);
        }
    }

    /** Rejects a topic with a CMQ error if its address is new and would exceed the limit. */
    public void requireCapacityForTopic(SimpleString address) {
        if (server.getAddressInfo(address) == null) {
            requireCapacityAt(address, CmqError.TOO_MANY_TOPICS);
        }
    }

    /**
     * Admits or rejects a client's new queue, subscription or address.
     *
     * @param added how much the count would grow, which is zero for the first queue of an existing address
     */
    private void admit(SimpleString address, int added, String client) throws ActiveMQException {
        if (alarm.isRaised() && PROTOCOL_PREFIXES.stream().noneMatch(address.toString()::startsWith)) {
            throw new LimitExceededException("New queues and addresses are rejected because " + alarm.reason());
        }
        if (added > 0 && used() + added > max) {
            throw rejections.reject(ResourceLimit.QUEUES, client);
        }
    }

    private synchronized boolean isUnbound(SimpleString address) {
        return Integer.valueOf(0).equals(bindings.get(address));
    }

    synchronized long used() {
        return used + deferred.size();
    }

    @Override
    public void afterAddAddress(AddressInfo address, boolean reload) {
        count(address.getName(), 0);
    }

    @Override
    public void afterAddBinding(Binding binding) {
        count(binding.getAddress(), 1);
    }

    @Override
    public void afterRemoveBinding(Binding binding, @Nullable Transaction tx, boolean deleteData) {
        count(binding.getAddress(), -1);
        if (server.getAddressInfo(binding.getAddress()) == null && isUnbound(binding.getAddress())) {
            forget(binding.getAddress()); // A divert can exist without an address.
        }
    }

    @Override
    public void afterRemoveAddress(SimpleString address, @Nullable AddressInfo removed) {
        if (isUnbound(address)) {
            forget(address);
        }
    }

    /**
     * Updates the count. Delay buckets and the MQTT session store are excluded, because their number is fixed and they
     * can be created at any time. Outboxes have their own limit.
     */
    private synchronized void count(SimpleString address, int change) {
        if (InternalQueues.DELAY.include(address)
                || InternalQueues.OUTBOX.include(address)
                || MQTT_SESSION_STORE.equals(address)) {
            return;
        }
        var before = bindings.get(address);
        var after = Math.max(0, (before == null ? 0 : before) + change);
        bindings.put(address, after);
        used += Math.max(1, after) - (before == null ? 0 : Math.max(1, before));
    }

    private synchronized void forget(SimpleString address) {
        if (bindings.remove(address) != null) {
            used--;
        }
    }
}
