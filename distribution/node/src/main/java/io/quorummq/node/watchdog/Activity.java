/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

/** What the engine's threads did between two samples. Each value says more for the engine's health than those before. */
enum Activity {
    /** No thread is at work on a long task, so nothing explains why a wait takes long. */
    IDLE,
    /** A thread is at work on a long task, or waits for the disk, a plugin or another process. */
    WORKING,
    /** A thread that uses the disk, a plugin or another process has used the processor, so it is slow but does not hang. */
    ADVANCING
}
