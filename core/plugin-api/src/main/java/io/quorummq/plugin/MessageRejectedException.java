/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugin;

/** Rejects a message. Nothing is stored, and later policies do not see the message. */
public final class MessageRejectedException extends Exception {
    private static final long serialVersionUID = 1L;

    /**
     * Creates a rejection, which has no stack trace.
     *
     * @param reason the text for the client; it is shortened to one line of 500 characters
     */
    public MessageRejectedException(String reason) {
        super(reason, null, false, false);
    }
}
