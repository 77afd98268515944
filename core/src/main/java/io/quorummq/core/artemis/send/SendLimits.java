/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.send;

import java.time.Duration;
import java.util.List;

/**
 * What bounds senders of every protocol.
 *
 * @param delayedMessagesMax most messages of one queue that wait for their time
 * @param delayedBytesMax most bytes of memory that delayed messages of all queues together may take
 * @param delayMax the longest delay of a message
 * @param asSent addresses, or beginnings of addresses that end with {@code *}, whose messages are stored durably only if
 *     their sender asks for it, as in Artemis
 * @param alarm throttles and rejects producers while the heap is nearly full
 */
public record SendLimits(
        long delayedMessagesMax, long delayedBytesMax, Duration delayMax, List<String> asSent, MemoryAlarmRule alarm) {
    public SendLimits {
        asSent = List.copyOf(asSent);
    }

    /** Whether messages to this address are stored durably only if their sender asks for it. */
    public boolean storesAsSent(String address) {
        return asSent.stream()
                .anyMatch(pattern -> pattern.endsWith("*")
                        ? address.startsWith(pattern.substring(0, pattern.length() - 1))
                        : address.equals(pattern));
    }
}
