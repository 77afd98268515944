/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

/** The connection of a client whose request is being processed. */
public interface ClientConnection {
    /**
     * Runs the task once if the client closes the connection before {@link #stopWatching} is called, or immediately if
     * the connection is already closed. The task may run on any thread and must not block.
     */
    void watch(Runnable whenClosed);

    /** Unregisters the given task. */
    void stopWatching(Runnable whenClosed);
}
