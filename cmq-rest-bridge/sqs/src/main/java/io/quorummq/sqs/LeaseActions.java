/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqException;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.LeaseControl;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.rest.action.Reply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Deletes received messages, and changes their visibility. */
final class LeaseActions {
    static final int VISIBILITY_SECONDS_MAX = 43_200;

    private static final String HANDLE = "ReceiptHandle";
    private static final String TIMEOUT = "VisibilityTimeout";

    private LeaseActions() {}

    /** A receipt handle. It also names the delivery, so that a repeated delete can be told from one that comes too late. */
    record Receipt(ReceiptHandle handle, long storedId, int receiveCount) {
        private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

        static Receipt of(SqsInput input) {
            var text = input.required(HANDLE);
            try {
                if (text.length() == 2 * BYTES) {
                    var in = ByteBuffer.wrap(HexFormat.of().parseHex(text));
                    return new Receipt(new ReceiptHandle(in.getLong()), in.getLong(), in.getInt());
                }
            } catch (IllegalArgumentException malformed) {
                throw invalid(text);
            }
            throw invalid(text);
        }

        private static CmqException invalid(String text) {
            return SqsError.RECEIPT_HANDLE_IS_INVALID.because(HANDLE, text, "a handle that ReceiveMessage returns");
        }

        String text() {
            return HexFormat.of()
                    .formatHex(ByteBuffer.allocate(BYTES)
                            .putLong(handle.value())
                            .putLong(storedId)
                            .putInt(receiveCount)
                            .array());
        }
    }

    static CompletionStage<Reply> delete(SqsCall call) {
        var queue = call.queues().get(call.queueName());
        var receipt = Receipt.of(call.input());
        return queue.delete(List.of(receipt.handle())).thenApply(invalid -> Reply.of(deleted(queue, receipt, invalid)));
    }

    static CompletionStage<Reply> deleteBatch(SqsCall call) {
        var queue = call.queues().get(call.queueName());
        var batch = new Batch(call.input());
        var receipts = batch.each(batch.items(), Receipt::of);
        if (receipts.isEmpty()) {
            return CompletableFuture.completedStage(batch.reply());
        }
        return queue.delete(receipts.stream().map(item -> item.value().handle()).toList())
                .thenApply(invalid -> {
                    batch.each(receipts, receipt -> deleted(queue, receipt, invalid))
                            .forEach(item -> batch.succeed(item, item.value()));
                    return batch.reply();
                });
    }

    /** Fails if the message is still in the queue. Only a standard queue confirms a handle that a later receive has replaced, as SQS does. */
    private static Map<String, Object> deleted(CmqQueue queue, Receipt receipt, List<ReceiptHandle> invalid) {
        var receives = invalid.contains(receipt.handle()) ? queue.receiveCount(receipt.storedId()) : 0;
        if (receives > 0 && !(receives > receipt.receiveCount() && isStandard(queue.queue()))) {
            throw SqsError.INVALID_PARAMETER_VALUE.explained(
                    "The receipt handle has expired, and the message stays in the queue");
        }
        return Map.of();
    }

    private static boolean isStandard(QueueRecord queue) {
        return QueueAttribute.LATE_DELETES.isOn(queue.attributes()) && !QueueSettings.isFifo(queue);
    }

    static CompletionStage<Reply> change(SqsCall call) {
        return change(call.queues().get(call.queueName()).leases(), call.input())
                .thenApply(invalid -> Reply.of(changed(invalid)));
    }

    static CompletionStage<Reply> changeBatch(SqsCall call) {
        var leases = call.queues().get(call.queueName()).leases();
        var batch = new Batch(call.input());
        var changes = batch.each(batch.items(), entry -> change(leases, entry));
        return CompletableFuture.allOf(changes.stream().map(Batch.Item::value).toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> {
                    batch.each(changes, change -> changed(change.join()))
                            .forEach(item -> batch.succeed(item, item.value()));
                    return batch.reply();
                });
    }

    /** Completes with the handle if it is invalid. */
    private static CompletableFuture<List<ReceiptHandle>> change(LeaseControl leases, SqsInput input) {
        var handles = List.of(Receipt.of(input).handle());
        var timeout = Duration.ofSeconds(
                input.within(TIMEOUT, 0, VISIBILITY_SECONDS_MAX).orElseThrow(() -> SqsInput.missing(TIMEOUT)));
        return (timeout.isZero()
                        ? leases.release(handles, timeout)
                        : leases.extend(handles, timeout).thenApply(LeaseControl.Extension::invalid))
                .toCompletableFuture();
    }

    private static Map<String, Object> changed(List<ReceiptHandle> invalid) {
        if (!invalid.isEmpty()) {
            // Libraries recognize SQS's wording.
            throw SqsError.INVALID_PARAMETER_VALUE.explained(
                    "Value for parameter ReceiptHandle is invalid. Reason: Message does not exist or is not available for visibility timeout change.");
        }
        return Map.of();
    }
}
