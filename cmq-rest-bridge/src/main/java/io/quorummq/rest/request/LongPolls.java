/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.core.CmqError;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * Tracks long-running waits on behalf of clients, such as long-polling receives. Their number is limited, and a wait is
 * canceled when its client disconnects or the node stops.
 */
final class LongPolls {
    private final Set<Poll> waiting = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();
    private final IntSupplier limit;
    private final String what;
    private volatile boolean ended;

    /**
     * Creates a tracker with the given limit.
     *
     * @param what the plural noun for the waiting operations, used in the error when the limit is exceeded
     */
    LongPolls(IntSupplier limit, String what) {
        this.limit = limit;
        this.what = what;
    }

    int waiting() {
        return count.get();
    }

    /**
     * Tracks the operation until it completes. If the limit is exceeded, cancels the operation and throws error
     * 4480/10460. The returned stage has the operation's result and completes once the operation is no longer counted.
     */
    <T> CompletionStage<T> add(CompletableFuture<T> work, ClientConnection connection) {
        var most = limit.getAsInt();
        if (count.incrementAndGet() > most) {
            count.decrementAndGet();
            work.cancel(false);
            throw CmqError.INTERFACE_FREQUENCY.naming("more than " + most + " " + what + " are waiting");
        }
        var poll = new Poll(work, connection);
        waiting.add(poll);
        CompletionStage<T> stage = work;
        var counted = stage.whenComplete((done, failure) -> ended(poll));
        connection.watch(poll);
        if (work.isDone()) {
            connection.stopWatching(poll);
        }
        if (ended) {
            poll.run();
        }
        return counted;
    }

    /** Cancels all current waits, and every wait that starts later. */
    void cancelAll() {
        ended = true;
        waiting.forEach(Poll::run);
    }

    private void ended(Poll poll) {
        poll.connection.stopWatching(poll);
        waiting.remove(poll);
        count.decrementAndGet();
    }

    /** A waiting receive. Running this task cancels the receive. */
    private static final class Poll implements Runnable {
        private final CompletableFuture<?> work;
        private final ClientConnection connection;

        Poll(CompletableFuture<?> work, ClientConnection connection) {
            this.work = work;
            this.connection = connection;
        }

        @Override
        public void run() {
            work.cancel(false);
        }
    }
}
