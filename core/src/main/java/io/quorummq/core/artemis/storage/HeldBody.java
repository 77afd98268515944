/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.jspecify.annotations.Nullable;

/**
 * Postpones this thread's deletion of a large body until it is closed. Many steps delete the body of a message that they
 * reject, and a dead letter still needs it.
 */
public final class HeldBody implements AutoCloseable {
    private final EngineStorageManager storage;
    private final long messageId;
    private final Thread sender = Thread.currentThread();
    private @Nullable LargeServerMessage deleted;

    private HeldBody(EngineStorageManager storage, long messageId) {
        this.storage = storage;
        this.messageId = messageId;
    }

    /** Holds the body of a large message, and returns null for any other. */
    public static @Nullable HeldBody of(StorageManager storage, Message message) {
        if (!message.isLargeMessage()) {
            return null;
        }
        var held = new HeldBody((EngineStorageManager) storage, message.getMessageID());
        held.storage.heldBodies.put(held.messageId, held);
        return held;
    }

    /** Returns whether the body is deleted later. A consumer's deletion is not, because it follows that consumer's writes. */
    boolean postponesDeletionOf(LargeServerMessage large) {
        if (!Thread.currentThread().equals(sender)) {
            return false;
        }
        deleted = large;
        return true;
    }

    @Override
    public void close() throws ActiveMQException {
        storage.heldBodies.remove(messageId);
        if (deleted != null) {
            storage.deleteLargeMessageBody(deleted);
        }
    }
}
