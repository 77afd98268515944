/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes of the messages that wait to be written to the pages of any address, or for that write to be committed. */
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
