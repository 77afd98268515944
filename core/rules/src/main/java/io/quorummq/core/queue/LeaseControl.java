/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.message.ReceiptHandle;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The operations with which a receiver changes its leases on one queue. Each stage completes when the change is durable.
 * A handle that is unknown, superseded or expired is reported as invalid once all earlier changes are durable. A list
 * must not contain a handle twice.
 */
public interface LeaseControl {
    /** Makes the leases end at the given time from now, which can also shorten them. The handles stay valid. */
    CompletionStage<Extension> extend(List<ReceiptHandle> handles, Duration timeout);

    /**
     * Ends the leases and makes their messages visible after the delay, or after the queue's back-off if that is null. The receive still counts, so a message that has
     * used up its attempts is dead-lettered. Completes with the invalid handles.
     */
    CompletionStage<List<ReceiptHandle>> release(List<ReceiptHandle> handles, @Nullable Duration delay);

    /**
     * Moves the message to the queue's dead-letter queue, and completes with whether the handle was valid. Fails with
     * 4000/11402 if there is no dead-letter queue and with 4410/11403 if it does not accept the message. The message
     * remains leased in both cases.
     */
    CompletionStage<Boolean> deadLetter(ReceiptHandle handle, String reason);

    /**
     * The result of extending leases.
     *
     * @param visibleAgain when the extended leases end
     */
    record Extension(Instant visibleAgain, List<ReceiptHandle> invalid) {
        /** Copies the list. */
        public Extension {
            invalid = List.copyOf(invalid);
        }
    }
}
