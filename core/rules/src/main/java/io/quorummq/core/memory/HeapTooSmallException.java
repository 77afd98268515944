/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.memory;

/** Thrown when the node's heap is too small to load the stored queues. No data has been changed. */
public final class HeapTooSmallException extends RuntimeException {
    private static final int MEGABYTES_STEP = 64;

    /**
     * Creates an exception that recommends a heap size.
     *
     * @param queues the number of stored queues
     * @param journalBytes the heap that the messages and other records of the journal need while they are loaded
     * @param neededBytes a heap size with which the queues can be loaded and served
     */
    public HeapTooSmallException(MemoryBudget budget, long queues, long journalBytes, long neededBytes) {
        super(text(budget, queues, journalBytes, ((neededBytes >> 20) / MEGABYTES_STEP + 1) * MEGABYTES_STEP));
    }

    private static String text(MemoryBudget budget, long queues, long journalBytes, long neededMegabytes) {
        return "the heap of " + (budget.heapBytes() >> 20) + " MB is too small for the stored data (" + queues
                + " queues and " + (journalBytes >> 20) + " MB of unpaged messages and other records). It needs "
                + neededMegabytes + " MB: restart the node with QUORUMMQ_JAVA_OPTS=-Xmx" + neededMegabytes + "m";
    }
}
