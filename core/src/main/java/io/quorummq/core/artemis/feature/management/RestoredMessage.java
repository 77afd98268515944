/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.feature.outbox.EncodedMessage;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.message.unreadable.MessageRecords;
import io.quorummq.core.management.MessageImport;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.jspecify.annotations.Nullable;

/** Restores a message from the parts that the {@link MessageExporter} has written. The body of a large one goes straight to its file. */
final class RestoredMessage {
    private static final int RECORD_BYTES_MAX = 16 << 20;
    private static final int HEAD_BYTES = 1 + Integer.BYTES;

    private final StorageManager storage;
    private final int parts;
    private final ByteBuf head = Unpooled.buffer();
    private int added;
    private @Nullable Message message;

    RestoredMessage(StorageManager storage, int parts) {
        this.storage = storage;
        this.parts = parts;
    }

    /** Adds the next part, and returns the message if that was the last one. */
    Optional<Message> add(MessageImport.Stored line) throws Exception {
        if (line.part() != ++added || line.parts() != parts) {
            throw missingPart(line.part() + " of " + line.parts());
        }
        head.writeBytes(line.bytes());
        if (message == null && head.readableBytes() >= HEAD_BYTES) {
            var length = head.getInt(1);
            if (length <= 0 || length > RECORD_BYTES_MAX) {
                throw damaged();
            }
            if (head.readableBytes() >= HEAD_BYTES + length) {
                message = decode(head.readBoolean(), head.skipBytes(Integer.BYTES), length);
            }
        }
        if (message instanceof LargeServerMessage large) {
            large.addBytes(ByteBufUtil.getBytes(head));
            head.clear();
        }
        if (added < parts) {
            return Optional.empty();
        }
        if (message == null || head.isReadable()) {
            throw damaged();
        }
        if (message instanceof LargeServerMessage large) {
            large.releaseResources(true, true);
        }
        return Optional.of(message);
    }

    /** The bytes are a user's, so they pass the checks of a message that a client sends. */
    private Message decode(boolean isLarge, ByteBuf in, int length) throws Exception {
        var record = new byte[length];
        in.readBytes(record);
        Message decoded;
        try {
            decoded = MessageRecords.decodeUntrusted(record, storage);
        } catch (RuntimeException e) {
            throw damaged();
        }
        if (decoded instanceof AMQPMessage && decoded.isLargeMessage() != isLarge) {
            throw damaged();
        }
        var id = storage.generateID();
        return isLarge ? EncodedMessage.withoutFile(storage, id, decoded).toMessage() : MessageCopier.copy(decoded, id);
    }

    CmqException missingPart(String instead) {
        return CmqError.PARAMETERS_ERROR.because(
                "part", instead, "all " + parts + " parts of a message, one after the other");
    }

    private static CmqException damaged() {
        return CmqError.PARAMETERS_ERROR.because("stored", "not a message", "the value that an export has written");
    }

    void discard() throws Exception {
        if (message instanceof LargeServerMessage large) {
            large.releaseResources(false, true);
            large.deleteFile();
        }
    }
}
