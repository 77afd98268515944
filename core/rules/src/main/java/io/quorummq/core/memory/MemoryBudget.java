/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.memory;

/**
 * The heap that a node, or one part of it, may use, and its division into {@linkplain Share shares}. Every limit on memory is
 * derived from a budget that is passed in, so that several engines in one process can each be given a part of the heap.
 *
 * @param heapBytes the amount of heap that this budget divides
 * @param nodeHeapBytes the heap of the whole node, for limits that must not depend on the number of shards
 */
public record MemoryBudget(long heapBytes, long nodeHeapBytes) {
    /** A category of memory usage that grows with load, and the percentage of the budget that it may take. */
    public enum Share {
        /** Messages that are stored in the journal and therefore stay in memory. Beyond this, addresses page. */
        UNPAGED_MESSAGES(10),
        /** Messages of pages that are held in memory. Beyond this, they are evicted and read again when needed. */
        PAGE_CACHE(8),
        /** References to paged messages that are read ahead, prefetched by consumers or not yet acknowledged. */
        PAGE_REFERENCES(6),
        /** Acknowledgements of paged messages, which are remembered until their whole page is consumed. */
        PAGE_ACKNOWLEDGEMENTS(8),
        /** Records of committed transactions whose messages are still on pages. */
        PAGE_TRANSACTIONS(2),
        /** Messages that wait to be written to a page. */
        PAGE_WRITES(3),
        /** Messages that were received from producers and are not yet routed. */
        INCOMING_MESSAGES(4),
        /** Transactions that clients have neither committed nor rolled back. */
        OPEN_TRANSACTIONS(8),
        /** Queues and addresses, without their messages. */
        QUEUES(18),
        /** Client connections with their sessions, producers and consumers. */
        CONNECTIONS(14),
        /** Message groups, idle MQTT sessions, and cached data for the address names that clients use. */
        CLIENT_STATE(3),
        /** Bodies of CMQ requests that are being read or processed. */
        REQUEST_BODIES(4),
        /** Responses to CMQ requests that their clients have not yet read. */
        RESPONSES(4),
        /** Deliveries that the sockets of clients have not yet accepted, or relayed data that waits for its receivers. */
        UNSENT_DATA(10),
        /** The IDs used for duplicate detection. */
        DUPLICATE_IDS(4),
        /** The deduplication IDs of the last five minutes, for the queues that remember them by time. */
        TIMED_IDS(11),

        /** Messages of other shards' queues on their way to consumers, and replies on their way to other shards. */
        MESSAGES_IN_TRANSIT(4),
        /** The copies of new messages for the viewers of tails. */
        TAILS(4),
        /** Large bodies that are being converted or decompressed, or whose converted form is not yet sent. */
        CONVERSIONS(25);

        private final int percent;

        Share(int percent) {
            this.percent = percent;
        }
    }

    public MemoryBudget {
        if (heapBytes < 1) {
            throw new IllegalArgumentException("heapBytes is " + heapBytes + "; allowed: a positive number");
        }
    }

    /** Creates the budget of a whole node. */
    public MemoryBudget(long heapBytes) {
        this(heapBytes, heapBytes);
    }

    /** Returns one of the given number of equal parts of this budget. */
    public MemoryBudget dividedBy(int parts) {
        return new MemoryBudget(heapBytes / parts, nodeHeapBytes);
    }

    /** Returns the budget for the whole heap of this process. */
    public static MemoryBudget ofThisProcess() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory());
    }

    /** Returns the size of a share in bytes. */
    public long bytes(Share share) {
        return heapBytes / 100 * share.percent;
    }

    /** Returns how many items of the given size fit into a share, and at least one. */
    public long count(Share share, long bytesEach) {
        return Math.max(1, bytes(share) / bytesEach);
    }
}
