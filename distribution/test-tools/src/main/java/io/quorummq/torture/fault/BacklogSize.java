/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import java.util.Collections;
import java.util.List;

/**
 * The size of the backlog that the {@code many-queues} fault of the fault-injection test
 * builds.
 *
 * @param queues the number of queues
 * @param queueBytes the minimum total size of the message bodies in each queue
 * @param bodyBytes the body sizes that the messages of each queue cycle through
 */
public record BacklogSize(int queues, long queueBytes, List<Integer> bodyBytes) {
    /** A body starts with the number of its queue and its own sequence number. */
    public static final int BODY_BYTES_MIN = Integer.BYTES + Long.BYTES;

    /** The default backlog, which is larger than a node's default heap. */
    public static final BacklogSize DEFAULT = new BacklogSize(12, 25L << 20, List.of(50 << 10));

    public BacklogSize {
        bodyBytes = List.copyOf(bodyBytes);
        if (queues < 1 || queueBytes < 1 || bodyBytes.isEmpty() || Collections.min(bodyBytes) < BODY_BYTES_MIN) {
            throw new IllegalArgumentException(
                    ("%d queues of %d bytes with bodies of %s bytes is not a valid backlog; it needs at least "
                                    + "one queue, one byte per queue, and bodies of at least %d bytes")
                            .formatted(queues, queueBytes, bodyBytes, BODY_BYTES_MIN));
        }
    }

    int bodyBytesOf(long sequence) {
        return bodyBytes.get((int) (sequence % bodyBytes.size()));
    }

    int largestBodyBytes() {
        return Collections.max(bodyBytes);
    }

    long messagesPerQueue() {
        var cycleBytes = bodyBytes.stream().mapToLong(Integer::longValue).sum();
        var messages = queueBytes / cycleBytes * bodyBytes.size();
        for (var missing = queueBytes % cycleBytes; missing > 0; messages++) {
            missing -= bodyBytesOf(messages);
        }
        return messages;
    }

    long bytes() {
        return queues * queueBytes;
    }
}
