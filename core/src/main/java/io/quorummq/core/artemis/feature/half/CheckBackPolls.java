/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import io.quorummq.core.queue.HalfMessages.Query;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The pending requests of CMQ callers that are polling one queue for check-backs, which ask a producer to commit or
 * roll back an undecided half (transactional) message. The requests fail when the queue is deleted or leadership is
 * lost.
 */
final class CheckBackPolls {
    private final Set<Poll> unanswered = ConcurrentHashMap.newKeySet();
    private volatile @Nullable RuntimeException ended;

    /** One poll request. Its flag is guarded by the lock of its {@link HalfMessageQueue}. */
    static final class Poll {
        final HalfMessage.Sender listener;
        final int max;
        final CompletableFuture<List<Query>> answer = new CompletableFuture<>();
        private final long endNanos;

        /** Whether its check-backs have been selected and are being stored. */
        boolean isServed;

        private Poll(HalfMessage.Sender listener, int max, Duration wait) {
            this.listener = listener;
            this.max = max;
            this.endNanos = System.nanoTime() + wait.toNanos();
        }

        boolean mayWait() {
            return endNanos - System.nanoTime() > 0;
        }
    }

    Poll begin(HalfMessage.Sender listener, int max, Duration wait) {
        var poll = new Poll(listener, max, wait);
        unanswered.add(poll);
        BackgroundTasks.whenDone(poll.answer, (queries, failure) -> unanswered.remove(poll));
        var reason = ended;
        if (reason != null) {
            poll.answer.completeExceptionally(reason);
        }
        return poll;
    }

    List<Poll> all() {
        return List.copyOf(unanswered);
    }

    /** Fails all pending polls, as well as any that start later. */
    void end(RuntimeException reason) {
        ended = reason;
        all().forEach(poll -> poll.answer.completeExceptionally(reason));
    }
}
