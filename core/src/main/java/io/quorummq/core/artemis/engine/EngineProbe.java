/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.storage.EngineStorageManager;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;

/**
 * Passes through the locks and executors that an engine's clients share, and so blocks wherever they would. It holds one
 * lock at a time and writes nothing. Not thread-safe.
 */
final class EngineProbe {
    /** The next run continues with the remaining queues. */
    private static final int QUEUES_PER_RUN_MAX = 5000;

    private static final long POLL_MILLIS = 200;

    private final EngineServer server;
    private Iterator<Binding> bindings = Collections.emptyIterator();

    EngineProbe(EngineServer server) {
        this.server = server;
    }

    /** Works like {@link EmbeddedArtemis#probe}. */
    void run(Consumer<String> next) throws InterruptedException {
        next.accept("the post office lock");
        synchronized (server.getPostOffice()) {
            next.accept("the storage lock");
        }
        var storage = server.getStorageManager();
        storage.closeableReadLock().close();
        var appends = storage instanceof EngineStorageManager journals ? journals.appendExecutor() : null;
        if (appends != null) {
            next.accept("the journal's executor");
            passIfBusy(appends);
        }
        passPools(next);
        passEventLoops(next);
        passQueues(next);
    }

    private void passPools(Consumer<String> next) throws InterruptedException {
        next.accept("the thread pool");
        pass((ExecutorService) server.getThreadPool());
        next.accept("the scheduled thread pool");
        pass(server.getScheduledPool());
        next.accept("the I/O thread pool");
        pass(server.getIOExecutorFactory().getExecutor(), server.threads()::isTerminated);
        next.accept("the paging thread pool");
        pass(server.getPagingManager()::execute, server.threads()::isTerminated);
    }

    private void passEventLoops(Consumer<String> next) throws InterruptedException {
        for (var acceptor :
                List.copyOf(server.getRemotingService().getAcceptors().values())) {
            if (acceptor instanceof NettyAcceptor
                    && ArtemisFields.ACCEPTOR_EVENT_LOOPS.get(acceptor) instanceof EventLoopGroup loops) {
                for (var loop : loops) {
                    // A task would start the thread of a loop that has never been used.
                    if (loop instanceof SingleThreadEventLoop used && used.registeredChannels() != 0) {
                        next.accept("a network thread of acceptor " + acceptor.getName());
                        pass(used);
                    }
                }
            }
        }
    }

    private void passQueues(Consumer<String> next) throws InterruptedException {
        if (!bindings.hasNext()) {
            bindings = server.deferredQueues()
                    .loadedBindings(server.getPostOffice())
                    .iterator();
        }
        for (var count = 0; count < QUEUES_PER_RUN_MAX && bindings.hasNext(); count++) {
            if (bindings.next().getBindable() instanceof QueueImpl queue) {
                next.accept("queue " + queue.getName());
                queue.getGroupCount(); // Takes the queue's monitor.
                passIfBusy(queue.getExecutor());
            }
        }
    }

    private static void passIfBusy(ArtemisExecutor executor) throws InterruptedException {
        if (!executor.isFlushed()) {
            pass(executor, executor::isFlushed);
        }
    }

    private static void pass(ExecutorService pool) throws InterruptedException {
        pass(pool, pool::isTerminated);
    }

    /** Waits until the executor has run a task, or no longer has to: one that is shut down may discard the task. */
    private static void pass(Executor executor, BooleanSupplier isOver) throws InterruptedException {
        var done = new CountDownLatch(1);
        executor.execute(done::countDown);
        while (!done.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (isOver.getAsBoolean()) {
                return;
            }
        }
    }
}
