/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import java.time.Duration;
import java.util.List;

/**
 * The limits that apply to producers of every protocol.
 *
 * @param delayedMessagesMax the maximum number of delayed messages in one queue
 * @param delayedBytesMax the maximum memory, in bytes, for the delayed messages of all queues together
 * @param delayMax the maximum delay of a message
 * @param asSent the addresses, or address prefixes ending in {@code *}, whose messages are stored durably only if
 *     the producer requests it, as in Artemis
 * @param alarm throttles and rejects producers while the heap is nearly full
 */
public record SendLimits(
        long delayedMessagesMax, long delayedBytesMax, Duration delayMax, List<String> asSent, MemoryAlarmRule alarm) {
    public SendLimits {
        asSent = List.copyOf(asSent);
    }

    /** Returns whether messages to this address are stored durably only if the producer requests it. */
    public boolean storesAsSent(String address) {
        return asSent.stream()
                .anyMatch(pattern -> pattern.endsWith("*")
                        ? address.startsWith(pattern.substring(0, pattern.length() - 1))
                        : address.equals(pattern));
    }
}
