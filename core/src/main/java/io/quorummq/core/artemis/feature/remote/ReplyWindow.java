/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import java.time.Duration;

/** Limits the heap for replies on their way to other shards, by making their producers wait. */
final class ReplyWindow {
    private static final Duration CHECK_PERIOD = Duration.ofMillis(100);

    private final RemoteContext context;
    private final long bytesMax;
    private long bytes;

    ReplyWindow(RemoteContext context, long bytesMax) {
        this.context = context;
        this.bytesMax = bytesMax;
    }

    /**
     * Adds a reply when there is room. The wait ends by itself, because a link responds or is lost within seconds.
     */
    void enter(long size) throws Exception {
        if (!tryAdd(size) && !context.withExtraThread(() -> awaitRoom(size))) {
            throw ShardUnavailableException.of(context.shard());
        }
    }

    private synchronized boolean tryAdd(long size) {
        var hasRoom = bytes < bytesMax;
        if (hasRoom) {
            bytes += size;
        }
        return hasRoom;
    }

    private synchronized boolean awaitRoom(long size) throws InterruptedException {
        while (!tryAdd(size)) {
            if (context.isStopping()) {
                return false;
            }
            wait(CHECK_PERIOD.toMillis());
        }
        return true;
    }

    synchronized void add(long change) {
        bytes += change;
        notifyAll();
    }
}
