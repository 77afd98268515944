/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQPropertyConversionException;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.buffers.impl.ChannelBufferWrapper;
import org.apache.activemq.artemis.core.message.LargeBodyReader;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeBody;
import org.apache.activemq.artemis.core.server.LargeServerMessage;

/**
 * Measures and reads the body of a large or compressed message. Each reader opens the file for itself: the message's own
 * {@code getReadOnlyBodyBuffer} and {@code getBodyBufferSize} share one handle between all of its queues.
 */
public final class StoredBody {
    /** More than any heap holds, and small enough to be multiplied. */
    private static final long SIZE_MAX = 1L << 48;

    private StoredBody() {}

    /** Returns how many bytes Artemis loads into memory to read the body, which is none for an ordinary message. */
    public static long unreadBytes(Message message) {
        var stored = message.isLargeMessage() ? message.getWholeMessageSize() : 0;
        return isMarkedAsCompressed(message) ? Math.max(stored, inflatedBytes(message)) : stored;
    }

    /** Returns whether a conversion failed because of the disk. Artemis has no exception type for that. */
    public static boolean isReadFailure(Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            var frames = cause.getStackTrace();
            if (frames.length > 0 && frames[0].getClassName().startsWith(LargeBody.class.getName())) {
                return true;
            }
        }
        return false;
    }

    /** Reads the start of a marked body, because any producer can set the mark. */
    static boolean isCompressed(Message message) {
        if (!isMarkedAsCompressed(message) || (!message.isLargeMessage() && inflatedBytes(message) == 0)) {
            return false;
        }
        try (var in = new InflaterInputStream(openStored(message))) {
            in.readNBytes(1);
            return true;
        } catch (ZipException | EOFException plain) {
            return false;
        } catch (IOException ofDisk) {
            return true; // The caller's own read reports the failure.
        }
    }

    /** Like Artemis, accepts the property as a boolean or a string. */
    private static boolean isMarkedAsCompressed(Message message) {
        return message instanceof ICoreMessage
                && Boolean.parseBoolean(String.valueOf(message.getObjectProperty(Message.HDR_LARGE_COMPRESSED)));
    }

    /** Returns the size that the producer declared. Artemis casts it to an int, which can make a negative one huge. */
    private static long inflatedBytes(Message message) {
        try {
            long size = message.getLongProperty(Message.HDR_LARGE_BODY_SIZE);
            return size < 0 ? SIZE_MAX : Math.min(size, SIZE_MAX);
        } catch (NumberFormatException | ActiveMQPropertyConversionException notInflatable) {
            return 0;
        }
    }

    /** Returns the number of bytes that {@link #open} yields. */
    static long length(Message message) {
        if (message instanceof ICoreMessage core) {
            return isCompressed(core) ? inflatedBytes(core) : storedLength(core);
        }
        return message.getWholeMessageSize();
    }

    /** Opens the decompressed body of a core message, or all sections of a large AMQP message. */
    static DataInputStream open(Message message) throws IOException {
        return open(openStored(message), isCompressed(message));
    }

    /** Opens the body of a core message without decompressing it, or the file of any large message. */
    public static InputStream openStored(Message message) throws IOException {
        return message instanceof LargeServerMessage large
                ? new FileInput(large)
                : new ByteBufInputStream(
                        message.toCore().getReadOnlyBodyBuffer().byteBuf());
    }

    /** Returns all bytes of {@link #openStored}. */
    public static byte[] readStored(Message message) {
        var bytes = new byte[Math.toIntExact(storedLength(message))];
        readStored(message, bytes, 0, bytes.length);
        return bytes;
    }

    static void readStored(Message message, byte[] into, int offset, int length) {
        try (var in = new DataInputStream(openStored(message))) {
            in.readFully(into, offset, length);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read the body of message " + message.getMessageID(), e);
        }
    }

    /** Returns the decompressed body. With a false mark, Artemis would fall back to the shared handle. */
    public static ActiveMQBuffer read(ICoreMessage message) {
        return message.isLargeMessage() && !isCompressed(message)
                ? new ChannelBufferWrapper(Unpooled.wrappedBuffer(readStored(message)))
                : message.getDataBuffer();
    }

    /** Returns whether the body has one of these byte sequences, which are given as ISO 8859-1 text. */
    public static boolean containsAny(Message message, List<String> sequences) {
        var overlap = sequences.stream().mapToInt(String::length).max().orElse(0);
        try (var in = open(message)) {
            var window = "";
            for (var piece = in.readNBytes(1 << 16); piece.length > 0; piece = in.readNBytes(1 << 16)) {
                window = window.substring(Math.max(0, window.length() - overlap))
                        + new String(piece, StandardCharsets.ISO_8859_1);
                if (sequences.stream().anyMatch(window::contains)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read the body of message " + message.getMessageID(), e);
        }
    }

    /** Returns the number of bytes that {@link #openStored} yields. */
    public static long storedLength(Message message) {
        try {
            return message instanceof LargeServerMessage large
                    ? large.getLargeBodyReader().getSize()
                    : message.toCore().getBodyBufferSize();
        } catch (ActiveMQException e) {
            throw new UncheckedIOException(new IOException(e));
        }
    }

    static DataInputStream open(InputStream bytes, boolean isCompressed) {
        var in = new BufferedInputStream(bytes, BodyPieces.PIECE_BYTES);
        return new DataInputStream(isCompressed ? new BufferedInputStream(new InflaterInputStream(in)) : in);
    }

    private static final class FileInput extends InputStream {
        private final LargeBodyReader file;

        FileInput(LargeServerMessage message) throws IOException {
            try {
                file = message.getLargeBodyReader();
                file.open();
            } catch (ActiveMQException e) {
                throw new IOException(e);
            }
        }

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
                return file.readInto(ByteBuffer.wrap(bytes, offset, length).slice());
            } catch (ActiveMQException e) {
                throw new IOException(e);
            }
        }

        @Override
        public long skip(long count) throws IOException {
            try {
                var skipped = Math.min(count, file.getSize() - file.position());
                file.position(file.position() + skipped);
                return skipped;
            } catch (ActiveMQException e) {
                throw new IOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            try {
                file.close();
            } catch (ActiveMQException e) {
                throw new IOException(e);
            }
        }
    }
}
