/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.lease;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.core.journal.IOCompletion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the journal writes of one rollback whose response would not otherwise wait for them. Artemis rolls back an
 * AMQP transaction once all of its earlier writes are durable, and responds immediately afterward. The thread that
 * rolls back therefore waits itself, once for all messages.
 */
public final class RollbackWrites implements IOCompletion {
    private static final Logger LOG = LoggerFactory.getLogger(RollbackWrites.class);
    private static final long STORE_SECONDS_MAX = 20;

    private static final ThreadLocal<@Nullable RollbackWrites> OF_THIS_THREAD = new ThreadLocal<>();

    /** The number of pending writes, plus one until {@link #await()} is called. */
    private final AtomicInteger underWay = new AtomicInteger(1);

    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable String failure;

    /** Returns the writes of the rollback that this thread is performing. */
    static RollbackWrites ofThisThread() {
        var records = OF_THIS_THREAD.get();
        if (records == null) {
            records = new RollbackWrites();
            OF_THIS_THREAD.set(records);
        }
        return records;
    }

    /** Waits for the writes of the rollback that this thread is completing, if there are any. */
    public static void awaitCurrentRollback() {
        var records = OF_THIS_THREAD.get();
        if (records != null) {
            OF_THIS_THREAD.remove();
            records.await();
        }
    }

    @Override
    public void storeLineUp() {
        underWay.incrementAndGet();
    }

    @Override
    public void done() {
        if (underWay.decrementAndGet() == 0) {
            ended.countDown();
        }
    }

    @Override
    public void onError(int code, String message) {
        failure = message;
        done();
    }

    /**
     * Waits until the writes are durable or may never become durable. In the latter case the engine stops and the
     * connection is closed.
     */
    private void await() {
        done();
        try {
            if (!ended.await(STORE_SECONDS_MAX, TimeUnit.SECONDS)) {
                failure = "the write did not complete within " + STORE_SECONDS_MAX + " s";
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (failure != null) {
            LOG.warn(
                    "Failed to store the delivery counts of rolled-back messages; the counts may be lost: {}", failure);
        }
    }
}
