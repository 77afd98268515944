/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes of the messages, over all addresses, whose write to a page file is waiting or not yet committed in
 * the Raft log. Senders are slowed down while the total exceeds a limit.
 */
final class PageWriteBacklog {
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    PageWriteBacklog(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void add(long difference) {
        bytes.addAndGet(difference);
    }

    boolean isFull() {
        return bytes.get() > bytesMax;
    }
}
