/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.core.thread.BackgroundTasks;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous CMQ producer of the benchmark that sends as fast as confirmations allow. It has no thread of its own:
 * each confirmation triggers the next request, and the window size sets the number of concurrent requests.
 */
final class CmqProducer implements BenchWorker {
    private final CmqBenchDestination outlet;
    private final RoundContext load;
    private final int index;
    private final AtomicLong nextNumber = new AtomicLong();
    private final AtomicInteger lanes;

    CmqProducer(CmqBenchDestination outlet, RoundContext load, int index) {
        this.outlet = outlet;
        this.load = load;
        this.index = index;
        this.lanes = new AtomicInteger(load.settings().outstanding());
    }

    @Override
    public void start() {
        for (int lane = load.settings().outstanding(); lane > 0; lane--) {
            sendNext();
        }
    }

    private void sendNext() {
        long now = load.clock().now();
        int messages = load.grant(load.settings().batch(), now);
        if (messages == 0) {
            lanes.decrementAndGet();
            return;
        }
        var send = new CmqSendRequest(index, nextNumber.getAndAdd(messages), messages, now);
        BackgroundTasks.whenDone(send.sendTo(outlet, load), (done, failure) -> sent(failure));
    }

    private void sent(@Nullable Throwable failure) {
        if (failure == null) {
            sendNext();
        } else {
            load.meter().failed("producer: " + FailureFormatter.text(failure));
            lanes.decrementAndGet();
        }
    }

    @Override
    public boolean ended() {
        return lanes.get() == 0;
    }

    @Override
    public void close() {
        // There is nothing to close, because all workers share the client.
    }
}
