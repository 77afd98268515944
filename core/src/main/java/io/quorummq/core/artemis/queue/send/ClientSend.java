/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.artemis.tenant.SendRateLimits;
import io.quorummq.core.artemis.tenant.TenantUsage;
import io.quorummq.core.queue.SendRules;
import java.time.InstantSource;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** One message from a client of JMS, AMQP or any other Artemis protocol. */
public record ClientSend(
        ServerSession session,
        @Nullable Transaction tx,
        Message message,
        SimpleString address,
        @Nullable GateQueue queue,
        InstantSource clock)
        implements Send<SendRejectedException> {
    /** Returns the rate limits for clients that send to an address of the tenant, which may be that of a queue. */
    public static SendRateLimits rateLimits(TenantUsage tenant, @Nullable GateQueue queue) {
        var ofTenant = tenant.rate();
        if (queue != null && queue.rules().rate().isLimited()) {
            return new SendRateLimits(List.of(queue.rules().rate(), ofTenant));
        }
        return ofTenant.isLimited() ? new SendRateLimits(List.of(ofTenant)) : SendRateLimits.NONE;
    }

    ClientSend withQueue(GateQueue target) {
        return new ClientSend(session, tx, message, address, target, clock);
    }

    @Override
    public @Nullable PagingStore pages() {
        return queue == null ? null : queue.getPagingStore();
    }

    @Override
    public @Nullable SendRules rules() {
        return Send.rulesOf(queue).orElse(null);
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public List<Message> messages() {
        return List.of(message);
    }

    @Override
    public boolean isDelayed() {
        var due = message.getScheduledDeliveryTime();
        return due != null && due > clock.millis();
    }

    @Override
    public boolean requestsDelay() {
        return MessageMapper.dueMillis(message) > clock.millis() || message.containsProperty(ClassicDelayHandler.DELAY);
    }

    @Override
    public void applyMemoryAlarm(MemoryAlarmRule alarm) throws SendRejectedException {
        alarm.check(session, message, SendTransaction.includesSend(session, tx));
    }

    @Override
    public void applyRateLimits(TenantUsage tenant) {
        var rates = rateLimits(tenant, queue);
        if (rates.isLimited()) {
            rates.admit(message);
        }
    }

    @Override
    public SendRejectedException deletedError(SimpleString name) {
        return new SendRejectedException(
                "queue " + name + " is being deleted", ActiveMQExceptionType.QUEUE_DOES_NOT_EXIST);
    }

    @Override
    public SendRejectedException diskFullError(long freeBytes, String limit) {
        return SendRejectedException.forCapacity("the disk is full: " + freeBytes
                + " bytes are free for messages, fewer than " + limit + "; message to " + address + " rejected");
    }

    @Override
    public SendRejectedException error(CmqException rejection) {
        return SendRejectedException.forLimit(rejection);
    }
}
