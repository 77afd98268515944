/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.DeadLetterMembers;
import io.quorummq.rest.action.MetadataMembers;
import io.quorummq.rest.action.RequestParams;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Parses messages and receipt handles from request parameters, and formats them as response members. */
public final class MessageParams {
    private static final int HANDLE_LENGTH_MAX = 256;
    private static final String DEDUPLICATION_ID = "deduplicationId";

    private MessageParams() {}

    /** Returns the requested delay. The upper limit is checked by the queue or topic. */
    public static Duration delay(RequestParams params) {
        var seconds = params.longInteger("delaySeconds").orElse(0);
        if (seconds < 0) {
            throw CmqError.DELAY_OUT_OF_RANGE.because("delaySeconds", seconds, "0 or more");
        }
        return Duration.ofSeconds(seconds);
    }

    /** Returns the requested delay, or else the queue's. */
    static Duration delay(RequestParams params, CmqQueue queue) {
        return params.text("delaySeconds").isPresent() ? delay(params) : queue.defaultDelay();
    }

    /** Sends the messages, deduplicating them if the caller gave a {@code deduplicationId}. */
    static CompletionStage<List<MessageId>> send(
            CmqQueue queue, List<NewMessage> messages, RequestParams params, Caller caller) {
        var id = deduplicationId(params);
        if (params.flag("transaction").orElse(0) == 1) {
            if (id.isPresent()) {
                throw CmqError.PARAMETERS_ERROR.because(
                        DEDUPLICATION_ID, id.get().value(), "either this parameter or transaction, but not both");
            }
            var first = QueueAttribute.FIRST_QUERY_INTERVAL;
            return queue.prepare(
                    messages, caller.account(), params.within(first.parameter(), first.min(), first.max()));
        }
        return id.isPresent() ? queue.sendOnce(messages, id.get()) : queue.send(messages);
    }

    /**
     * Returns the deduplication ID, which applies to the whole request. An ID that appears to be meant for one message
     * of a batch is rejected rather than ignored.
     */
    public static Optional<DeduplicationId> deduplicationId(RequestParams params) {
        if (params.all().keySet().stream().anyMatch(name -> name.startsWith(DEDUPLICATION_ID + "."))) {
            throw CmqError.NOT_REPEATABLE.naming(DEDUPLICATION_ID);
        }
        if (params.isEmpty(DEDUPLICATION_ID)) {
            throw invalidDeduplicationId("");
        }
        return params.text(DEDUPLICATION_ID).map(text -> {
            if (!DeduplicationId.isValid(text)) {
                throw invalidDeduplicationId(text);
            }
            return new DeduplicationId(text);
        });
    }

    private static CmqException invalidDeduplicationId(String text) {
        return CmqError.OUT_OF_RANGE.because(
                DEDUPLICATION_ID, text, "1 to " + DeduplicationId.LENGTH_MAX + " visible ASCII characters");
    }

    /**
     * Returns the longest time that a receive may wait according to its parameters. The queue's setting may be shorter,
     * and an invalid value is rejected later.
     */
    public static Duration pollingTime(RequestParams params) {
        try {
            var given = params.integer(QueueAttribute.POLLING_WAIT.parameter())
                    .orElse((int) QueueAttribute.POLLING_WAIT.max());
            return Duration.ofSeconds(Math.clamp(given, 0, QueueAttribute.POLLING_WAIT.max()));
        } catch (CmqException refusedLater) {
            return Duration.ZERO;
        }
    }

    /** Receives messages with long polling. Fails with 7000/10200 if no message arrived. */
    static CompletionStage<List<Delivery>> receive(CmqQueue queue, int most, RequestParams params, Caller caller) {
        var visibility = LeaseParams.visibilityTimeout(queue, params);
        return poll(queue, params, caller, wait -> queue.receive(most, wait, visibility, caller.clientHost()));
    }

    /** Long-polls for any kind of result. Fails with 7000/10200 if none arrived. */
    public static <T> CompletionStage<List<T>> poll(
            CmqQueue queue, RequestParams params, Caller caller, Function<Duration, CompletableFuture<List<T>>> take) {
        var given = params.integer(QueueAttribute.POLLING_WAIT.parameter());
        if (given.isPresent()
                && (given.getAsInt() < QueueAttribute.POLLING_WAIT.min()
                        || given.getAsInt() > QueueAttribute.POLLING_WAIT.max())) {
            throw CmqError.OUT_OF_RANGE.because(
                    QueueAttribute.POLLING_WAIT.parameter(),
                    given.getAsInt(),
                    QueueAttribute.POLLING_WAIT.min() + " to " + QueueAttribute.POLLING_WAIT.max());
        }
        var whole = given.isPresent() ? Duration.ofSeconds(given.getAsInt()) : queue.pollingWait();
        var wait = whole.compareTo(caller.waited()) > 0 ? whole.minus(caller.waited()) : Duration.ZERO;
        var received = take.apply(wait);
        if (!received.isDone() && !wait.isZero()) {
            caller.registerWait(received, wait);
        }
        return received.thenApply(messages -> {
            if (messages.isEmpty()) {
                throw CmqError.NO_MESSAGE.exception();
            }
            return messages;
        });
    }

    /**
     * Parses a receipt handle, or returns an empty result if it cannot be a QuorumMQ handle. Fails with 4000/10470 if
     * it cannot be a CMQ handle either.
     */
    static Optional<ReceiptHandle> handle(String text) {
        if (text.isEmpty()
                || text.length() > HANDLE_LENGTH_MAX
                || !text.chars().allMatch(MessageParams::mayBeInHandle)) {
            throw CmqError.RECEIPT_HANDLE_FORMAT.because("receiptHandle", text);
        }
        return ReceiptHandle.parse(text);
    }

    static Map<String, Object> members(Delivery message, CmqQueue queue) {
        var members = new LinkedHashMap<String, Object>();
        members.put("msgBody", message.body());
        if (message.isBase64()) {
            members.put("msgBodyEncoding", "base64");
        }
        members.put("msgId", message.id().toString());
        if (queue.isNativeRequest() || !message.originId().equals(message.id())) {
            members.put("originId", message.originId().toString());
        }
        members.put("receiptHandle", message.handle().toString());
        members.put("enqueueTime", message.enqueued().getEpochSecond());
        members.put("firstDequeueTime", message.firstReceived().getEpochSecond());
        members.put("nextVisibleTime", message.visibleAgain().getEpochSecond());
        members.put("dequeueCount", message.receiveCount());
        DeadLetterMembers.add(message.deadLetter(), queue, members);
        MetadataMembers.add(message.metadata(), queue.queue().name().tenant(), members);
        return members;
    }

    /** Returns whether the published SDKs allow the character in a handle. */
    private static boolean mayBeInHandle(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || "%#:_-".indexOf(c) >= 0;
    }
}
