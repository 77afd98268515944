/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

/** A gate that blocks workers while it is closed and releases all of them when it is reopened. */
final class Gate {
    private boolean isShut;

    synchronized void shut() {
        isShut = true;
    }

    synchronized void open() {
        isShut = false;
        notifyAll();
    }

    /** Blocks until the gate is open. */
    synchronized void pass() throws InterruptedException {
        while (isShut) {
            wait();
        }
    }
}
