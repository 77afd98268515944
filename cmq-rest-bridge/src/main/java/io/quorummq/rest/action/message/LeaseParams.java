/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.queue.AttributeRanges;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the parameters of the actions that create, extend or end a lease. */
final class LeaseParams {
    /** The length at which the dead-letter history would truncate a reason. */
    private static final int REASON_LENGTH_MAX = 200;

    private static final Pattern CONTROL_CHARACTER = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

    private LeaseParams() {}

    /** Returns the requested visibility timeout, or else the queue's. */
    static Duration visibilityTimeout(CmqQueue queue, RequestParams params) {
        var timeout = QueueAttribute.VISIBILITY_TIMEOUT;
        var ranges = queue.isNativeRequest() ? AttributeRanges.NATIVE : AttributeRanges.CMQ;
        var seconds = params.within(timeout.parameter(), ranges.min(timeout), timeout.max());
        return seconds.isPresent()
                ? Duration.ofSeconds(seconds.getAsLong())
                : queue.queue().attributes().visibilityTimeout();
    }

    /** Returns the delay of a release, which has the same limit as the delay of a send, or null for the queue's back-off. */
    static @Nullable Duration delay(CmqQueue queue, RequestParams params) {
        var given = params.longInteger("delaySeconds");
        if (given.isEmpty()) {
            return null;
        }
        var seconds = given.getAsLong();
        var secondsMax = queue.limits().delay().toSeconds();
        if (seconds < 0 || seconds > secondsMax) {
            throw CmqError.DELAY_OUT_OF_RANGE.because("delaySeconds", seconds, "0 to " + secondsMax);
        }
        return Duration.ofSeconds(seconds);
    }

    /** Returns the reason for dead-lettering, which must be one line of text. */
    static String reason(RequestParams params) {
        var reason = params.text("reason").orElse("rejected by a consumer");
        if (reason.length() > REASON_LENGTH_MAX
                || CONTROL_CHARACTER.matcher(reason).find()) {
            throw CmqError.OUT_OF_RANGE.because(
                    "reason",
                    reason,
                    "up to " + REASON_LENGTH_MAX
                            + " characters, without tabs, line breaks or other control characters");
        }
        return reason;
    }

    /** Returns the receipt handle. Fails with 4430/10260 if it cannot be a QuorumMQ handle. */
    static ReceiptHandle handle(RequestParams params) {
        return MessageParams.handle(params.required("receiptHandle")).orElseThrow(() -> invalidHandle(params));
    }

    /** Returns a successful reply if the broker accepted the request's handle, and otherwise fails with 4430/10260. */
    static Reply replyIfValid(boolean isValid, RequestParams params, Reply reply) {
        if (!isValid) {
            throw invalidHandle(params);
        }
        return reply;
    }

    private static CmqException invalidHandle(RequestParams params) {
        return CmqError.RECEIPT_HANDLE_INVALID.because("receiptHandle", params.required("receiptHandle"));
    }
}
