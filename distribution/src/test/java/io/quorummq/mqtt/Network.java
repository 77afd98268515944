/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Serves all connections of a batch. While any of them is active, the broker may only be slow for the others. */
final class Network implements AutoCloseable {
    final EventLoopGroup threads = new NioEventLoopGroup(1);

    private volatile long activeNanos = System.nanoTime();

    void noteActivity() {
        activeNanos = System.nanoTime();
    }

    boolean isSilentFor(Duration time) {
        return System.nanoTime() - activeNanos >= time.toNanos();
    }

    @Override
    public void close() {
        threads.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}
