/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.message.convert.StoredBody;
import io.quorummq.core.artemis.message.unreadable.UnreadableContent;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.spi.core.protocol.MessagePersister;

/** A message of any protocol in the form in which the journal stores it, together with the file of a large message. */
public final class EncodedMessage {
    private static final int CHUNK_BYTES = 100 << 10;

    private final boolean isLarge;
    private final byte[] journalRecord;
    private final int fileBytes;
    private final FileSource file;

    private EncodedMessage(boolean isLarge, byte[] journalRecord, byte[] file) {
        this(isLarge, journalRecord, file.length, () -> new ByteArrayInputStream(file));
    }

    private EncodedMessage(boolean isLarge, byte[] journalRecord, int fileBytes, FileSource file) {
        this.isLarge = isLarge;
        this.journalRecord = journalRecord;
        this.fileBytes = fileBytes;
        this.file = file;
    }

    public static EncodedMessage of(Message message) throws Exception {
        return new EncodedMessage(
                message.isLargeMessage(),
                recordOf(message),
                message.isLargeMessage() ? StoredBody.readStored(message) : new byte[0]);
    }

    /** Leaves the body of a large message in its file, which must exist as long as the result is used. */
    static EncodedMessage referringTo(Message message) throws Exception {
        if (!(message instanceof LargeServerMessage large)) {
            return of(message);
        }
        var fileBytes = Math.toIntExact(large.getLargeBody().getBodySize());
        return new EncodedMessage(true, recordOf(message), fileBytes, () -> StoredBody.openStored(message));
    }

    /** Returns the journal record, which has no body if the message is large. */
    public static byte[] recordOf(Message message) {
        var head = message;
        if (message.isLargeMessage() && message instanceof ICoreMessage) {
            var headers = new CoreMessage(message.getMessageID(), 0);
            headers.moveHeadersAndProperties(message);
            head = headers;
        }
        var persister = head.getPersister();
        var buffer = ActiveMQBuffers.dynamicBuffer(persister.getEncodeSize(head));
        persister.encode(buffer, head);
        return remaining(buffer);
    }

    private static byte[] remaining(ActiveMQBuffer buffer) {
        var bytes = new byte[buffer.readableBytes()];
        buffer.readBytes(bytes);
        return bytes;
    }

    int fileBytes() {
        return fileBytes;
    }

    public int size() {
        return journalRecord.length + fileBytes;
    }

    /** Creates the message with a new storage id. The caller must route or {@linkplain #discard discard} it. */
    public Message decode(StorageManager storage) throws Exception {
        var id = storage.generateID();
        var head = decodeRecord(storage);
        if (!isLarge) {
            return MessageCopier.copy(head, id);
        }
        var large = withoutFile(storage, id, head);
        try (var in = file.open()) {
            for (var start = 0; start < fileBytes; start += CHUNK_BYTES) {
                large.addBytes(in.readNBytes(CHUNK_BYTES));
            }
        } finally {
            large.releaseResources(true, true);
        }
        return large.toMessage();
    }

    /** Creates a large message from its decoded record. The caller adds the bytes of its file. */
    public static LargeServerMessage withoutFile(StorageManager storage, long id, Message head) throws Exception {
        var large = head instanceof LargeServerMessage amqp
                ? storage.onLargeMessageCreate(id, amqp)
                : storage.createCoreLargeMessage(id, head);
        if (head instanceof ICoreMessage) {
            UnreadableContent.of(head).ifPresent(content -> content.attachToLargeCore(large.toMessage()));
        }
        return large;
    }

    /** Creates the message for a delivery. It keeps its storage ID unless it is large, and so needs a file of its own. */
    public Message decodeKeepingId(StorageManager storage, FileSink files) throws Exception {
        var head = decodeRecord(storage);
        var unreadable = UnreadableContent.of(head);
        if (unreadable.isPresent()) {
            // Only another version can have read it. Its placeholder must not be delivered and acknowledged.
            throw new IllegalStateException("cannot read a message of another shard: "
                    + unreadable.get().reason());
        }
        if (!isLarge) {
            return head;
        }
        var id = storage.generateID();
        try (var in = file.open()) {
            files.store(id, in);
        }
        return withoutFile(storage, id, head).toMessage();
    }

    private Message decodeRecord(StorageManager storage) {
        return MessagePersister.getInstance().decode(ActiveMQBuffers.wrappedBuffer(journalRecord), null, null, storage);
    }

    public static void discard(Message decoded) throws Exception {
        if (decoded instanceof LargeServerMessage large) {
            large.deleteFile();
        }
    }

    public void writeTo(DataOutputStream out) throws IOException {
        out.writeBoolean(isLarge);
        BinaryFormat.writeBytes(out, journalRecord);
        out.writeInt(fileBytes);
        try (var in = file.open()) {
            var read = in.transferTo(out);
            if (read != fileBytes) {
                throw new IOException("read " + read + " of the " + fileBytes + " bytes of a large message");
            }
        }
    }

    public static EncodedMessage readFrom(DataInputStream in) throws IOException {
        return new EncodedMessage(in.readBoolean(), BinaryFormat.readBytes(in), BinaryFormat.readBytes(in));
    }

    /** Puts the body of a large message where its storage manager looks for it. */
    public interface FileSink {
        void store(long messageId, InputStream content) throws IOException;
    }

    private interface FileSource {
        InputStream open() throws IOException;
    }
}
