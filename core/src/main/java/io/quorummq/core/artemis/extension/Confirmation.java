/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import org.apache.activemq.artemis.api.core.Message;

/** Whether the producer of a message learns of its rejection, if the send is in no transaction. */
public enum Confirmation {
    /** The producer gets the error. */
    AWAITED,
    /** The client gets the error, but may have nobody to whom it can pass that. */
    UNCERTAIN,
    /** The producer does not wait for a response, or its protocol has no response for a rejection. */
    NONE;

    /** Notes this on a message that has not been routed yet. */
    public void mark(Message message) {
        if (this != of(message)) {
            message.setUserContext(Confirmation.class, this);
        }
    }

    /** Returns what {@link #mark} has noted. */
    public static Confirmation of(Message message) {
        return message.getUserContext(Confirmation.class) instanceof Confirmation marked ? marked : AWAITED;
    }
}
