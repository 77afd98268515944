/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.upload;

import org.apache.activemq.artemis.api.core.Message;

/** Tells the reader of a complete body whether a session has taken the message, and with it the duty to delete its file. */
public final class BodyClaim {
    private volatile boolean isTaken;

    private BodyClaim() {}

    /** Must be called before the message is passed on. */
    public static BodyClaim offer(Message message) {
        var claim = new BodyClaim();
        message.setUserContext(BodyClaim.class, claim);
        return claim;
    }

    public static void take(Message message) {
        if (message.isLargeMessage() && message.getUserContext(BodyClaim.class) instanceof BodyClaim claim) {
            claim.isTaken = true;
        }
    }

    public boolean isTaken() {
        return isTaken;
    }
}
