/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

/**
 * Pauses the worker threads of the fault-injection test: it blocks them while it is closed
 * and releases all of them when it is reopened.
 */
final class PauseGate {
    private boolean isShut;

    synchronized void close() {
        isShut = true;
    }

    synchronized void open() {
        isShut = false;
        notifyAll();
    }

    /** Blocks until the gate is open. */
    synchronized void awaitOpen() throws InterruptedException {
        while (isShut) {
            wait();
        }
    }
}
