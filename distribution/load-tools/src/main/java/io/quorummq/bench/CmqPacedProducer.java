/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.core.thread.BackgroundTasks;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A CMQ producer of the benchmark that sends on a fixed schedule. A send is late if the window of outstanding sends is
 * full.
 */
final class CmqPacedProducer extends ThreadWorker {
    private static final long CONFIRM_SECONDS_MAX = 60;

    private final CmqBenchDestination outlet;
    private final RoundContext load;
    private final int index;
    private final Semaphore window;
    private volatile boolean broken;

    CmqPacedProducer(CmqBenchDestination outlet, RoundContext load, int index) {
        super("producer-" + index, load.meter());
        this.outlet = outlet;
        this.load = load;
        this.index = index;
        this.window = new Semaphore(load.settings().outstanding());
    }

    @Override
    void work() throws Exception {
        int batch = load.settings().batch();
        var schedule = load.schedule(index, batch);
        long number = 0;
        for (long call = 0; !broken; call++) {
            window.acquire();
            long due = schedule.due(call, load.clock().now());
            int messages = load.grant(batch, due);
            if (messages == 0) {
                window.release();
                break;
            }
            load.clock().waitUntil(due);
            BackgroundTasks.whenDone(
                    new CmqSendRequest(index, number, messages, due).sendTo(outlet, load),
                    (done, failure) -> sent(failure));
            number += messages;
        }
        if (!window.tryAcquire(load.settings().outstanding(), CONFIRM_SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new IllegalStateException("some sends are still unconfirmed after " + CONFIRM_SECONDS_MAX + " s");
        }
    }

    private void sent(@Nullable Throwable failure) {
        if (failure != null) {
            broken = true;
            failed(failure);
        }
        window.release();
    }

    @Override
    void release() {
        // There is nothing to close, because all workers share the client.
    }
}
