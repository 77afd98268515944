/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

/** The connection of a client whose request is being worked on. */
public interface ClientConnection {
    /**
     * Runs the task, once, when the client closes the connection before {@link #stopWatching} is called; at once if it
     * has done so. The task runs on any thread and must not block.
     */
    void watch(Runnable whenClosed);

    /** Ends the watch of this task. */
    void stopWatching(Runnable whenClosed);
}
