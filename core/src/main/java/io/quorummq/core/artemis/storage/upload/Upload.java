/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.upload;

import java.util.function.Function;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIOErrorException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The body of one large message that a core or AMQP producer is sending. It ends in one of two ways: it is finished, and its
 * file belongs to the message, or it is rejected, and its file is deleted at once.
 */
public final class Upload {
    /**
     * The interval between checks of the size. A smaller message is judged when it is complete, so it can still become a dead
     * letter if its producer turns out not to wait for a response.
     */
    public static final long CHECK_BYTES = 4L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(Upload.class);

    private final LargeServerMessage message;
    private final Listener listener;

    private volatile long receivedBytes;
    private long checkedBytes;

    // Guarded by this.
    private boolean isFinished;
    private @Nullable ActiveMQException rejection;

    /** Applies the limits of the destination. */
    public interface Listener {
        /** Throws if the producer may not send to the destination. Runs after the first chunk. */
        void checkPermission() throws Exception;

        /** Throws if what has arrived is already too large. Runs on the thread of the producer's session. */
        void checkSize() throws Exception;

        /** Called once, when the upload is finished or rejected. */
        void onEnd();
    }

    /** Writes one part of the body to its file. */
    public interface Chunk {
        void write() throws Exception;
    }

    private record Expected(Function<LargeServerMessage, Upload> begin) {}

    public Upload(LargeServerMessage message, Listener listener) {
        this.message = message;
        this.listener = listener;
    }

    /** Notes on the head of a core message how to begin its upload, because Artemis creates the message without its session. */
    public static void expect(Message head, Function<LargeServerMessage, Upload> begin) {
        head.setUserContext(Expected.class, new Expected(begin));
    }

    /** Begins the upload that {@link #expect} has noted, or returns null if the body does not come from a producer. */
    public static @Nullable Upload beginExpected(Message head, LargeServerMessage message) {
        return head.getUserContext(Expected.class) instanceof Expected expected
                ? expected.begin().apply(message)
                : null;
    }

    /** Writes a chunk, or discards it after a rejection. Throws only if the storage fails, which also rejects the upload. */
    public void append(int bytes, Chunk chunk) throws Exception {
        try {
            var isFirst = receivedBytes == 0;
            if (!write(bytes, chunk)) {
                return;
            }
            if (isFirst) {
                listener.checkPermission();
            }
            if (receivedBytes - checkedBytes > CHECK_BYTES) {
                checkedBytes = receivedBytes;
                listener.checkSize();
            }
        } catch (ActiveMQException limit) {
            reject(limit);
        } catch (Exception e) {
            reject(new ActiveMQIOErrorException("failed to store the body of the message: " + e.getMessage(), e));
            throw e;
        }
    }

    private synchronized boolean write(int bytes, Chunk chunk) throws Exception {
        if (rejection != null) {
            return false;
        }
        chunk.write();
        receivedBytes += bytes;
        return true;
    }

    public long receivedBytes() {
        return receivedBytes;
    }

    /** Returns the reason if the upload has been rejected. */
    public synchronized @Nullable ActiveMQException rejection() {
        return rejection;
    }

    /** Ends the upload after its last chunk. Returns null if the body is complete, or else the reason for its rejection. */
    public synchronized @Nullable ActiveMQException finish() {
        if (rejection == null && !isFinished) {
            isFinished = true;
            listener.onEnd();
        }
        return rejection;
    }

    /** Rejects an upload that its producer is not going to finish. It waits for a write, so a network thread must not call it. */
    public void abandon(String cause) {
        reject(new ActiveMQIOErrorException("the incomplete body of the message was deleted, because " + cause));
    }

    private synchronized void reject(ActiveMQException reason) {
        if (rejection != null || isFinished) {
            return;
        }
        rejection = reason;
        listener.onEnd();
        try {
            // Artemis' own deletion waits for the session's operations, and does nothing if one has failed.
            message.getAppendFile().delete();
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete the file of incomplete large message {}. Will retry at the next start.",
                    message.getMessageID(),
                    e);
        }
    }
}
