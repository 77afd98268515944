/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.tenant.TenantUsage;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.queue.SendRules;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.core.topic.PublishedMessage;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A send through the CMQ or management API, or one that the broker performs itself. It never waits for capacity, and is
 * rejected with one of CMQ's errors.
 *
 * @param bytes supplies the size that counts against rate limits; evaluated only if a limit applies
 */
public record ApiSend(
        SimpleString address,
        @Nullable Queue queue,
        @Nullable PagingStore pages,
        @Nullable SendRules rules,
        int count,
        List<Message> messages,
        boolean isDelayed,
        LongSupplier bytes)
        implements Send<CmqException> {
    /** Describes a CMQ request to a queue with the attributes in the given record. */
    public static ApiSend request(GateQueue queue, QueueRecord record, List<NewMessage> messages) {
        return new ApiSend(
                queue.getAddress(),
                queue,
                queue.getPagingStore(),
                SendRules.of(record),
                messages.size(),
                List.of(),
                messages.stream().anyMatch(message -> !message.delay().isZero()),
                () -> messages.stream().mapToLong(NewMessage::size).sum());
    }

    /** Describes a CMQ request to a topic. */
    public static ApiSend publish(SimpleString topic, PagingStore pages, List<PublishedMessage> messages) {
        LongSupplier bytes =
                () -> messages.stream().mapToLong(PublishedMessage::size).sum();
        var isDelayed = !messages.getFirst().content().delay().isZero();
        return new ApiSend(topic, null, pages, null, messages.size(), List.of(), isDelayed, bytes);
    }

    /** Describes a new message from the management API, given in both its original and its stored form. */
    public static ApiSend put(Queue queue, NewMessage original, Message stored) {
        return toQueue(queue, 1, List.of(stored), false, original::size);
    }

    /** Describes messages that the broker has already accepted and now adds to a queue. */
    public static ApiSend forward(Queue queue, List<Message> messages, boolean isDelayed) {
        return toQueue(queue, messages.size(), messages, isDelayed, () -> 0);
    }

    /** Describes a move that adds the given number of messages to a queue. */
    public static ApiSend move(Queue queue, int count, boolean isDelayed) {
        return toQueue(queue, count, List.of(), isDelayed, () -> 0);
    }

    /** Describes a request of an import, whose messages are not known yet. */
    public static ApiSend importing(Queue queue, long bytes) {
        return toQueue(queue, 0, List.of(), false, () -> bytes);
    }

    private static ApiSend toQueue(
            Queue queue, int count, List<Message> messages, boolean isDelayed, LongSupplier bytes) {
        var rules = Send.rulesOf(queue).orElse(null);
        return new ApiSend(queue.getAddress(), queue, queue.getPagingStore(), rules, count, messages, isDelayed, bytes);
    }

    @Override
    public boolean requestsDelay() {
        return isDelayed;
    }

    @Override
    public void applyMemoryAlarm(MemoryAlarmRule alarm) {
        alarm.admit(bytes);
    }

    /** Only the queue's limits can reject the send here. The tenant's limit just counts its bytes. */
    @Override
    public void applyRateLimits(TenantUsage tenant) {
        if (queue instanceof GateQueue gate) {
            gate.rules().rate().admit(TrafficClass.SEND, Duration.ZERO);
            gate.rules().rate().sent(bytes);
        }
        tenant.rate().sent(bytes);
    }

    @Override
    public CmqException deletedError(SimpleString name) {
        return CmqError.QUEUE_NOT_FOUND.because("queueName", name);
    }

    @Override
    public CmqException diskFullError(long freeBytes, String limit) {
        return CmqError.SEND_FAILED
                .because("free disk", freeBytes + " bytes", "more than " + limit)
                .withKind(ErrorKind.DISK_FULL);
    }

    @Override
    public CmqException error(CmqException rejection) {
        return rejection;
    }
}
