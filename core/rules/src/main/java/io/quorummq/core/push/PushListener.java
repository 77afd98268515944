/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.push;

/**
 * The component that posts the messages of push subscriptions to their HTTP endpoints. The broker notifies it of each
 * subscription that becomes available and of each message that is dead-lettered or discarded.
 */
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
