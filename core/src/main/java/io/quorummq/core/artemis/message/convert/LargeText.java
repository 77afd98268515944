/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIOErrorException;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.message.LargeBodyReader;
import org.apache.activemq.artemis.utils.DataConstants;

/**
 * The body of a large core text message in UTF-8. It is converted in small pieces, because converting it at once needs
 * several arrays that are each as large as the body, for which a fragmented heap may have no room.
 */
final class LargeText {
    private static final int PREFIX_BYTES = Byte.BYTES + Integer.BYTES;
    private static final int PIECE_BYTES = 64 << 10;

    private final List<byte[]> pieces = new ArrayList<>();

    private LargeText() {}

    /** Returns whether the message is a large text that is not compressed. */
    static boolean isBodyOf(ICoreMessage message) {
        return message.isLargeMessage()
                && message.getType() == Message.TEXT_TYPE
                && !message.containsProperty(Message.HDR_LARGE_COMPRESSED);
    }

    /** Returns the text of {@linkplain #isBodyOf such a message}, unless its file holds anything but one string. */
    static Optional<LargeText> of(ICoreMessage message) throws ActiveMQException {
        try (var file = message.getLargeBodyReader()) {
            file.open();
            var length = file.getSize() - PREFIX_BYTES;
            if (length < 0 || length % Character.BYTES != 0) {
                return Optional.empty();
            }
            var prefix = read(file, PREFIX_BYTES);
            return prefix.get() == DataConstants.NOT_NULL && prefix.getInt() == length
                    ? Optional.of(convert(file, length))
                    : Optional.empty();
        }
    }

    private static LargeText convert(LargeBodyReader file, long length) throws ActiveMQException {
        var text = new LargeText();
        var carried = "";
        for (var left = length; left > 0; left -= PIECE_BYTES) {
            var piece = carried
                    + read(file, (int) Math.min(left, PIECE_BYTES))
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .asCharBuffer();
            var isPairCut = left > PIECE_BYTES && Character.isHighSurrogate(piece.charAt(piece.length() - 1));
            var end = piece.length() - (isPairCut ? 1 : 0);
            carried = piece.substring(end);
            text.pieces.add(SurrogateSanitizer.of(piece.substring(0, end)).getBytes(UTF_8));
        }
        return text;
    }

    private static ByteBuffer read(LargeBodyReader file, int length) throws ActiveMQException {
        var bytes = new byte[length];
        var read = file.readInto(ByteBuffer.wrap(bytes));
        if (read != length) {
            throw new ActiveMQIOErrorException("read " + read + " of " + length + " bytes of a large message");
        }
        return ByteBuffer.wrap(bytes);
    }

    int bytes() {
        return pieces.stream().mapToInt(piece -> piece.length).reduce(0, Math::addExact);
    }

    void writeTo(ByteBuffer target) {
        pieces.forEach(target::put);
    }
}
