/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

/**
 * Lets a waiting CMQ API request, such as a long poll, be notified when its client disconnects, so that the wait can be
 * canceled.
 */
public interface ClientConnection {
    /**
     * Runs the task once if the client closes the connection before {@link #stopWatching} is called, or immediately if
     * the connection is already closed. The task may run on any thread and must not block.
     */
    void watch(Runnable whenClosed);

    /** Unregisters the given task. */
    void stopWatching(Runnable whenClosed);

    /** Returns the client's host and port, or an empty string if its requests carry no login. */
    default String remoteAddress() {
        return "";
    }
}
