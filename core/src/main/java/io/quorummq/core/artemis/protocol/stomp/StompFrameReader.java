/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import io.quorummq.core.LineSanitizer;
import java.util.Arrays;
import java.util.HashMap;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.core.protocol.stomp.ActiveMQStompException;
import org.apache.activemq.artemis.core.protocol.stomp.Stomp;
import org.apache.activemq.artemis.core.protocol.stomp.StompDecoder;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrame;
import org.jspecify.annotations.Nullable;

/** Passes input to Artemis' STOMP decoder and limits the size of frames, which the decoder assembles on the heap. */
final class StompFrameReader {
    private static final int SMALL_BUFFER_BYTES = 192 << 10;

    /** This is more than a journal record holds by default. */
    private static final int HEADER_BYTES_MAX = 1 << 20;

    private static final int SPARE_BYTES = 1024;
    private static final int SHOWN_CHARACTERS_MAX = 20;

    private final long frameBytesMax;

    StompFrameReader(long frameBytesMax) {
        // The decoder adds the length of the body to its position as an int.
        this.frameBytesMax = Math.min(frameBytesMax, Integer.MAX_VALUE / 4);
    }

    /**
     * Returns the next frame, or null if it is not complete yet.
     *
     * @throws InvalidFrameException if the frame is too large or malformed; the decoder cannot be used any more
     */
    @Nullable
    StompFrame read(StompDecoder decoder, ActiveMQBuffer input) throws ActiveMQStompException {

        var headers = decoder.headers instanceof CheckedHeaders begun ? begun : new CheckedHeaders();
        decoder.headers = headers;
        try {
            var frame = decoder.decode(input);
            if (frame == null) {
                requireWithinLimit(decoder);
            } else {
                headers.isComplete = true;
                shrink(decoder);
            }
            return frame;
        } catch (RuntimeException e) {
            decoder.writerIndex = 0;
            shrink(decoder);
            throw e instanceof InvalidFrameException
                    ? e
                    : new InvalidFrameException(
                            "The frame is malformed. Each header needs a name, a colon and a value");
        }
    }

    /**
     * Throws if the incomplete frame is too large. A body without a length is text, which is stored with two bytes per
     * character.
     */
    private void requireWithinLimit(StompDecoder decoder) {
        if (decoder.readingHeaders && decoder.writerIndex > HEADER_BYTES_MAX) {
            throw new InvalidFrameException("The headers are too large; allowed: up to " + HEADER_BYTES_MAX + " bytes");
        }
        if (decoder.writerIndex > (decoder.contentLength < 0 ? frameBytesMax / 2 : frameBytesMax)) {
            throw new InvalidFrameException("The frame is too large. " + limits());
        }
    }

    private static void shrink(StompDecoder decoder) {
        if (decoder.accumulationBuffer.length > SMALL_BUFFER_BYTES) {
            decoder.accumulationBuffer = Arrays.copyOf(decoder.accumulationBuffer, decoder.writerIndex + SPARE_BYTES);
        }
    }

    private void requireAllowedLength(String length) {
        long bytes;
        try {
            bytes = Long.parseLong(length);
        } catch (NumberFormatException e) {
            bytes = -1;
        }
        if (bytes < 0 || bytes > frameBytesMax) {
            throw new InvalidFrameException("content-length " + LineSanitizer.of(length, SHOWN_CHARACTERS_MAX)
                    + " is not allowed. " + limits());
        }
    }

    private String limits() {
        return "A frame may have up to " + frameBytesMax + " bytes with content-length and " + frameBytesMax / 2
                + " bytes without. To send more, increase the heap of the nodes or use AMQP or the core protocol";
    }

    /** Thrown when a frame exceeds the size limit or is malformed. */
    static final class InvalidFrameException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        InvalidFrameException(String message) {
            super(message);
        }
    }

    /**
     * Checks each {@code content-length} header as the decoder reads it, which is the only opportunity before the
     * decoder allocates the body.
     */
    private final class CheckedHeaders extends HashMap<String, String> {
        private static final long serialVersionUID = 1L;

        private boolean isComplete;

        /**
         * Hides {@code content-length} during decoding so that a repeated header is checked too. The version 1.2
         * decoder uses a repeated length but would not store it.
         */
        @Override
        public boolean containsKey(Object name) {
            return (isComplete || !Stomp.Headers.CONTENT_LENGTH.equals(name)) && super.containsKey(name);
        }

        @Override
        public String put(String name, String value) {
            if (Stomp.Headers.CONTENT_LENGTH.equals(name)) {
                requireAllowedLength(value);
            }
            return super.put(name, value);
        }
    }
}
