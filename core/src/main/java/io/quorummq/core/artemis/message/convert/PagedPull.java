/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.time.Duration;
import org.apache.activemq.artemis.core.server.Queue;

/**
 * Keeps one request for the available messages from ending while its queue is reading pages. Artemis ends such a request
 * after one round of deliveries, which starts the next read but does not wait for it. The rounds of a pull never overlap.
 */
public final class PagedPull {
    /** The number of rounds after which the messages that are being read are assumed to be for other consumers. */
    private static final int ROUNDS_MAX = 1_000;

    /** Enough for the read-ahead budget to notice that the queue's consumers have stalled, and to extend its share. */
    private static final int PAUSES_MAX = 40;

    private static final Duration PAUSE = Duration.ofMillis(25);

    private final Queue queue;
    private int roundsLeft = ROUNDS_MAX;
    private int pausesLeft;
    private long reads;
    private long denials;

    /** The page subscription of a queue that reads ahead. */
    public interface Reader {
        /** Returns a number that changes whenever the queue advances in its pages. */
        long reads();

        /** Returns a number that changes whenever the queue is kept from reading for lack of memory. */
        long denials();

        /** Returns whether an operation keeps the queue from reading at the moment. */
        boolean isLocked();

        /** Runs the task on the queue's executor after a pause. */
        void after(Duration pause, Runnable task);
    }

    /**
     * Begins a pull.
     *
     * @param waitsForMemory whether the pull also waits a moment for a queue that is kept from reading
     */
    public PagedPull(Queue queue, boolean waitsForMemory) {
        this.queue = queue;
        this.pausesLeft = waitsForMemory ? PAUSES_MAX : 0;
    }

    /** Returns whether the queue is on this shard and may have messages on pages. */
    public static boolean appliesTo(Queue queue) {
        var pages = queue.getPageSubscription();
        return pages instanceof Reader && pages.isStorePaging();
    }

    /** Reads pages and delivers, and then runs the task on the queue's executor. */
    public void runRound(Runnable then) {
        if (queue.getPageSubscription() instanceof Reader reader) {
            reads = reader.reads();
            denials = reader.denials();
        }
        queue.forceDelivery();
        // The read schedules the delivery of its messages.
        queue.getExecutor().execute(() -> queue.getExecutor().execute(then));
    }

    /** Returns whether the pages may hold more after the last round. In that case, the task runs when another is worthwhile. */
    public boolean retryIfMore(Runnable retry) {
        if (!(queue.getPageSubscription() instanceof Reader reader) || roundsLeft-- <= 0) {
            return false;
        }
        if (reader.reads() != reads) {
            retry.run();
            return true;
        }
        var isHeldUp = reader.denials() != denials || (appliesTo(queue) && reader.isLocked());
        if (isHeldUp && pausesLeft-- > 0) {
            reader.after(PAUSE, retry);
            return true;
        }
        return false;
    }
}
