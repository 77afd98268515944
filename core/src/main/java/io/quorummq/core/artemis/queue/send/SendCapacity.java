/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.storage.DiskLimit;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.SendRules;
import io.quorummq.core.tenant.TrafficClass;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;

/**
 * Checks whether the broker has capacity for the messages of CMQ callers, whose requests are rejected rather than
 * blocked when it has none.
 */
public final class SendCapacity {
    private final ActiveMQServer server;
    private final SendLimits limits;

    public SendCapacity(ActiveMQServer server, SendLimits limits) {
        this.server = server;
        this.limits = limits;
    }

    /** Throws if the queue cannot accept the given number of messages under its rules. */
    public void check(GateQueue queue, SendRules rules, int messages, boolean areDelayed) {
        rejectIfDiskFull();
        rejectIfAddressBlocked(queue.getPagingStore());
        rules.checkCapacity(queue.getMessageCount(), messages);
        if (areDelayed) {
            queue.rules().tenant().requireDelayedCapacity(messages);
        }
        if (areDelayed && queue.hidden().delayed() + messages > limits.delayedMessagesMax()) {
            throw CmqError.TOO_MANY_INACTIVE.because("queueName", queue.getName());
        }
    }

    /**
     * Counts a send against the queue's rate limits, which may reject it, and counts its bytes against the tenant's
     * rate limit.
     */
    public void admit(GateQueue queue, List<NewMessage> messages) {
        LongSupplier bytes = () -> messages.stream().mapToLong(NewMessage::size).sum();
        checkMemoryAlarm(bytes);
        queue.rules().rate().admit(TrafficClass.SEND, Duration.ZERO);
        queue.rules().rate().sent(bytes);
        queue.rules().tenant().rate().sent(bytes);
    }

    /** Rejects a request that sends the given number of bytes if the memory alarm requires it. */
    public void checkMemoryAlarm(LongSupplier bytes) {
        limits.alarm().admit(bytes);
    }

    /**
     * Rejects the send if the address is blocking JMS and AMQP producers until space is available. Waiting would block
     * the HTTP client.
     */
    public static void rejectIfAddressBlocked(PagingStore pages) {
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

    public void rejectIfDiskFull() {
        var paging = server.getPagingManager();
        if (paging.isDiskFull()) {
            throw CmqError.SEND_FAILED.because(
                    "free disk",
                    paging.getDiskUsableSpace() + " bytes",
                    "more than " + DiskLimit.of(server.getConfiguration()).description());
        }
    }
}
