/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

import java.util.List;

/** What the JVM knows about the threads of this process. */
interface JvmThreads {
    /** Takes a sample of the engine's threads, which stops all threads briefly, and compares it with the previous one. */
    Activity sample();

    /** Returns the names of the product's threads that are deadlocked. A cycle in which a wait has a timeout resolves itself. */
    List<String> deadlockedThreads();

    /** Returns the stacks and monitors of all threads. */
    String dump();
}
