/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.push;

/** Posts pending messages to HTTP endpoints, and is notified of messages that cannot be delivered. */
public interface PushListener {
    /** Called when a push subscription becomes available. Its messages are to be posted until its queue is closed. */
    void opened(PushQueue queue);

    /**
     * Called when a message has left its subscription without being delivered.
     *
     * @param isKept true if the message was moved to a dead-letter queue, false if it was discarded
     */
    void deliveryAbandoned(boolean isKept);
}
