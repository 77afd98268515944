/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.jspecify.annotations.Nullable;

/**
 * Postpones this thread's deletion of a large body until it is closed. Many steps delete the body of a message that they
 * reject, and a dead letter still needs it.
 */
public final class HeldBody implements AutoCloseable {
    private static final ThreadLocal<@Nullable HeldBody> HELD = new ThreadLocal<>();

    private final long messageId;
    private final @Nullable HeldBody outer = HELD.get();
    private @Nullable LargeServerMessage deleted;

    private HeldBody(long messageId) {
        this.messageId = messageId;
    }

    /** Holds the body of a large message, and returns null for any other. */
    public static @Nullable HeldBody of(Message message) {
        if (!message.isLargeMessage()) {
            return null;
        }
        var held = new HeldBody(message.getMessageID());
        HELD.set(held);
        return held;
    }

    /** Returns whether the body is held, and is deleted later. */
    static boolean postponesDeletionOf(LargeServerMessage large) {
        var held = HELD.get();
        if (held == null || held.messageId != large.getMessageID()) {
            return false;
        }
        held.deleted = large;
        return true;
    }

    @Override
    public void close() throws ActiveMQException {
        HELD.set(outer);
        if (deleted != null) {
            deleted.getStorageManager().deleteLargeMessageBody(deleted);
        }
    }
}
