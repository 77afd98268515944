/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.thread.LazyWakeupThreadPool;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the sampler on real threads. Other tests must not see their deadlocks. */
@Isolated
final class ThreadSamplerTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final ThreadSampler sampler =
            new ThreadSampler(info -> threads.stream().anyMatch(thread -> thread.threadId() == info.getThreadId()));

    @AfterEach
    void endThreads() throws InterruptedException {
        threads.forEach(Thread::interrupt);
        for (var thread : threads) {
            thread.join();
        }
    }

    @Test
    void threadThatWaitsIsIdle() {
        awaitWaiting(inEngine("waiting", () -> {
            new CountDownLatch(1).await();
            return null;
        }));

        assertThat(afterSamples()).isEqualTo(Activity.IDLE);
        assertThat(sampler.dump()).contains("\"waiting\" #", "CountDownLatch.await");
    }

    @Test
    void threadThatComputesIsWorking() {
        inEngine("computing", () -> {
            while (!Thread.interrupted()) {
                Thread.yield();
            }
            return null;
        });

        await().atMost(PATIENCE).until(() -> sampler.sample() == Activity.WORKING);
    }

    @Test
    void threadThatPollsForAnotherProcessIsAdvancing() {
        inEngine("polling", () -> Poller.SYSTEM.until(Duration.ofDays(1), Duration.ofMillis(5), () -> false));

        await().atMost(PATIENCE).until(() -> sampler.sample() == Activity.ADVANCING);
    }

    @Test
    void threadThatWaitsInForeignCodeIsNotIdle() {
        awaitWaiting(inEngine("plugin", () -> {
            assertThat(new CountDownLatch(1)).satisfies(CountDownLatch::await);
            return null;
        }));

        assertThat(afterSamples()).isNotEqualTo(Activity.IDLE);
    }

    @Test
    void threadThatWaitsForAnotherShardIsIdle() {
        var pool = new LazyWakeupThreadPool(1, 1, Threads.factory("engine"));
        try {
            awaitWaiting(inEngine(
                    "client", () -> pool.withExtraThread(() -> new CountDownLatch(1).await(1, TimeUnit.DAYS))));

            assertThat(afterSamples()).isEqualTo(Activity.IDLE);
        } finally {
            pool.shutdown();
        }
    }

    @Test
    void threadInTheStoreCountsOnlyInALongTask() {
        var stalled = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (disk, method, arguments) -> new CountDownLatch(1).await(1, TimeUnit.DAYS));
        awaitWaiting(inEngine("reading", () -> Store.open(stalled, StoreSettings.DEFAULT)));

        assertThat(sampler.sample()).isEqualTo(Activity.IDLE);
        assertThat(afterSamples()).isNotEqualTo(Activity.IDLE);
    }

    @Test
    void cycleOfLocksIsADeadlock() {
        lockInCycle(false);

        assertThat(sampler.deadlockedThreads()).containsExactly("injected-1", "injected-2");
    }

    @Test
    void cycleWithATimeoutIsNoDeadlock() {
        lockInCycle(true);

        assertThat(sampler.deadlockedThreads()).isEmpty();
    }

    private void lockInCycle(boolean hasTimeout) {
        var one = new ReentrantLock();
        var other = new ReentrantLock();
        var both = new CountDownLatch(2);
        var first = inEngine("injected-1", () -> lockBoth(one, other, both, false));
        var second = inEngine("injected-2", () -> lockBoth(other, one, both, hasTimeout));
        await().atMost(PATIENCE).until(() -> one.hasQueuedThreads() && other.hasQueuedThreads());
        awaitWaiting(first);
        awaitWaiting(second);
    }

    @SuppressWarnings("LockNotBeforeTry") // The threads end while they hold the locks.
    private static boolean lockBoth(ReentrantLock held, ReentrantLock wanted, CountDownLatch both, boolean hasTimeout)
            throws InterruptedException {
        held.lock();
        both.countDown();
        both.await();
        if (hasTimeout) {
            return wanted.tryLock(1, TimeUnit.DAYS);
        }
        wanted.lockInterruptibly();
        return true;
    }

    private Activity afterSamples() {
        sampler.sample();
        sampler.sample();
        return sampler.sample();
    }

    /** Runs the work below a frame of Artemis. */
    private Thread inEngine(String name, Callable<?> work) {
        var task = new FutureTask<>(work);
        var thread = Threads.start(
                name,
                () -> IOCallback.done(List.of(new IOCallback() {
                    @Override
                    public void done() {
                        task.run();
                    }

                    @Override
                    public void onError(int code, String message) {}
                })));
        threads.add(thread);
        return thread;
    }

    private static void awaitWaiting(Thread thread) {
        await().atMost(PATIENCE).until(() -> thread.getState().name().endsWith("WAITING"));
    }
}
