/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.catalog.QueueLookup;
import io.quorummq.core.artemis.storage.DiskLimit;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.upload.Uploads;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.artemis.tenant.TenantUsage;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.TenantName;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the broker has capacity for a send, for every protocol. {@link SendPath} lists the steps and their
 * order, and the {@link Send} converts a rejection to its protocol's error.
 */
public final class SendPolicy {
    private final ActiveMQServer server;
    private final EngineContext context;
    private final SendLimits limits;
    private final QueueLookup lookup;

    public SendPolicy(ActiveMQServer server, EngineContext context, SendLimits limits) {
        this.server = server;
        this.context = context;
        this.limits = limits;
        this.lookup = new QueueLookup(server, context.queues());
    }

    public SendLimits limits() {
        return limits;
    }

    /** Returns the part that applies the limits to a large message while it arrives. */
    public Uploads uploads() {
        return context.part(Uploads.class);
    }

    /** Runs the steps of the path in order, and throws the error of the first one that rejects the send. */
    public <E extends Exception> void check(SendPath path, Send<E> send) throws E {
        var steps = path.steps();
        try {
            for (var i = 0; i < steps.size(); i++) { // An iterator would be allocated for every message.
                switch (steps.get(i)) {
                    case QUEUE_OPEN -> checkQueueOpen(send);
                    case DISK -> checkDisk(send);
                    case MEMORY_ALARM -> send.applyMemoryAlarm(limits.alarm());
                    case ADDRESS_BLOCKED -> checkAddressBlocked(send);
                    case ADDRESS_DROPPING -> checkAddressDropping(send);
                    case BODY_SIZE -> checkBodySize(send);
                    case QUEUE_LENGTH -> checkQueueLength(send);
                    case TENANT_DELAYS -> checkTenantDelays(send);
                    case QUEUE_DELAYS -> checkQueueDelays(send);
                    case DELAY_MEMORY -> checkDelayMemory(send);
                    case RATE -> send.applyRateLimits(tenantOf(send.address(), send.queue()));
                }
            }
        } catch (CmqException rejection) {
            throw send.error(rejection);
        }
    }

    /**
     * Counts the dead letter of a rejected send against the tenant's rate limits, or throws. The send may have been rejected
     * before it reached them or the memory alarm.
     */
    void admitDeadLetter(SimpleString address, Message message) throws SendRejectedException {
        limits.alarm().requireClear();
        ClientSend.rateLimits(tenantOf(address, null), null).admit(message);
    }

    /** Returns the tenant that owns an address. */
    public TenantName ownerOf(String address) {
        return context.part(TenantEngine.class).owners().of(address);
    }

    /** Returns the tenant whose limits apply to an address, which may be that of a queue. */
    public TenantUsage tenantOf(SimpleString address, @Nullable Queue queue) {
        return queue instanceof GateQueue gate
                ? gate.rules().tenant()
                : context.part(TenantEngine.class).at(address);
    }

    private static <E extends Exception> void checkQueueOpen(Send<E> send) throws E {
        if (send.queue() instanceof GateQueue queue && queue.isClosed()) {
            throw send.deletedError(queue.getName());
        }
    }

    private <E extends Exception> void checkDisk(Send<E> send) throws E {
        var paging = server.getPagingManager();
        if (paging.isDiskFull()) {
            throw send.diskFullError(
                    paging.getDiskUsableSpace(),
                    DiskLimit.of(server.getConfiguration()).description());
        }
    }

    private static void checkAddressBlocked(Send<?> send) {
        var pages = send.pages();
        if (pages == null) {
            return;
        }
        if (pages.isBlockedViaManagement()) {
            throw CmqError.TOO_MANY_MESSAGES.naming("address " + pages.getAddress() + " is blocked");
        }
        if (pages.getAddressFullMessagePolicy() == AddressFullMessagePolicy.BLOCK && pages.isFull()) {
            throw CmqError.TOO_MANY_MESSAGES.because(
                    "bytes at address " + pages.getAddress(),
                    pages.getAddressSize(),
                    "less than max-size-bytes in broker.xml");
        }
    }

    private static void checkAddressDropping(Send<?> send) {
        var queue = send.queue();
        if (queue != null && send.pages() instanceof EnginePagingStore pages && pages.dropsMessages()) {
            throw CmqError.TOO_MANY_MESSAGES.because("queueName", queue.getName());
        }
    }

    private static void checkBodySize(Send<?> send) {
        var rules = send.rules();
        if (rules != null && rules.limitsSize()) {
            for (var message : send.messages()) {
                if (!OversizedMessagePlugin.hasClaimed(message)) {
                    BodySizeRule.check(rules, message);
                }
            }
        }
    }

    private static void checkQueueLength(Send<?> send) {
        var rules = send.rules();
        if (rules != null
                && send.queue() instanceof GateQueue queue
                && !rules.hasRoom(queue.countAtMost(), send.count())) {
            rules.checkCapacity(queue.recount(), send.count());
        }
    }

    /** Checks first whether there is a quota, to avoid decoding the properties of every AMQP message. */
    private void checkTenantDelays(Send<?> send) {
        var usage = tenantOf(send.address(), send.queue());
        if (usage.tenant().limit(Quota.DELAYED) != Quota.NONE && send.requestsDelay()) {
            usage.requireDelayedCapacity(send.count());
        }
    }

    private void checkQueueDelays(Send<?> send) {
        if (send.isDelayed()
                && send.queue() instanceof GateQueue queue
                && queue.hidden().delayed() + send.count() > limits.delayedMessagesMax()) {
            throw CmqError.TOO_MANY_INACTIVE.because("queueName", queue.getName());
        }
    }

    /**
     * Rejects a delayed message that would exceed the memory limit. A message that is not stored, or that goes to a
     * non-durable subscription, waits in memory however long its delay is.
     */
    private void checkDelayMemory(Send<?> send) {
        var hidden = context.totals();
        if (send.isDelayed()
                && hidden.delayedBytes() >= limits.delayedBytesMax()
                && (!send.messages().stream().allMatch(Message::isDurable) || hasNonDurableQueue(send.address()))) {
            throw CmqError.TOO_MANY_INACTIVE.because(
                    "bytes of delayed messages in memory",
                    hidden.delayedBytes(),
                    "at most delayed-bytes-max for messages that are not stored");
        }
    }

    private boolean hasNonDurableQueue(SimpleString address) {
        try {
            return lookup.bindings(address).stream()
                    .anyMatch(binding -> binding.getBindable() instanceof Queue queue && !queue.isDurable());
        } catch (ActiveMQException e) {
            throw new IllegalStateException("failed to look up the queues of address " + address, e);
        }
    }
}
