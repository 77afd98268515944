/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the number of concurrent handshakes with one relay port. After a failover, thousands of held connections are
 * relayed at once. If they shared the network threads, none would complete in time, and the probe of the port would fail.
 */
final class HandshakeQueue {
    private final int runningMax;
    private final Set<Runnable> running = new HashSet<>();
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    HandshakeQueue(int runningMax) {
        this.runningMax = runningMax;
    }

    /** Starts a handshake now, or when those before it have finished. Starting it must not block. */
    void submit(Runnable handshake) {
        synchronized (this) {
            if (running.size() >= runningMax) {
                waiting.add(handshake);
                return;
            }
            running.add(handshake);
        }
        handshake.run();
    }

    /** Forgets a handshake that has ended or was canceled, whether or not it has started. May be called repeatedly. */
    void finish(Runnable handshake) {
        Runnable next;
        synchronized (this) {
            waiting.remove(handshake);
            if (!running.remove(handshake) || waiting.isEmpty()) {
                return;
            }
            next = waiting.iterator().next();
            waiting.remove(next);
            running.add(next);
        }
        next.run();
    }
}
