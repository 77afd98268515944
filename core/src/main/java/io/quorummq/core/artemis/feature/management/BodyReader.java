/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.message.convert.BodyContent;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.artemis.storage.message.MessageBody;
import io.quorummq.core.management.BodyPart;
import io.quorummq.core.management.BodyPart.Encoding;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.Search;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.Queue;

/** Finds one message of a queue, and reads a part of its body from an offset in bytes. */
record BodyReader(MessageSearch.Context context, Queue queue, long id, long offset) {
    private static final int PART_BYTES_MAX = 512 << 10;

    /** Each part reads the whole body, because a text cannot be converted from the middle. */
    private static final long BODY_BYTES_MAX = 32 << 20;

    CompletionStage<Optional<BodyPart>> run(String cursor) {
        var search = new Search(MessageSelection.ofExactly(id), cursor, 0, Integer.MAX_VALUE);
        return new MessageSearch<>(context, queue, search, this::add)
                .run()
                .thenCompose(found -> found.messages().isEmpty() && found.hasMore()
                        ? run(found.cursor())
                        : CompletableFuture.completedStage(
                                found.messages().stream().findFirst()));
    }

    /** Ends the search at the message. */
    private boolean add(FoundMessage found, List<BodyPart> results) {

        var window = new Window(offset);
        try {
            var encoding = write(found.message(), window);
            results.add(new BodyPart(window.size, encoding, ByteBuffer.wrap(window.kept.toByteArray())));
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read the body of message " + id, e);
        }
    }

    private Encoding write(Message message, OutputStream out) throws IOException {
        var size = ConversionSizeLimit.of(message);
        if (size > BODY_BYTES_MAX) {
            throw CmqError.MESSAGE_TOO_LARGE.because(
                    "size", size, "up to " + BODY_BYTES_MAX + " stored bytes; export a larger message");
        }
        if (size > MessageBody.DECODED_BYTES_MAX) {
            return BodyContent.write(message, out)
                    .orElseThrow(() -> CmqError.MESSAGE_TOO_LARGE.because(
                            "msgId",
                            id,
                            "a text or bytes, or another body of up to " + MessageBody.DECODED_BYTES_MAX + " bytes"));
        }
        var body = MessageBody.of(message);
        out.write(
                body.isBase64()
                        ? Base64.getDecoder().decode(body.text())
                        : body.text().getBytes(StandardCharsets.UTF_8));
        if (body.isStructured()) {
            return Encoding.OTHER;
        }
        return body.isBase64() ? Encoding.BASE64 : Encoding.TEXT;
    }

    /** Counts all bytes, and keeps those of one part. */
    private static final class Window extends OutputStream {
        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        private final long start;
        private long size;

        Window(long start) {
            this.start = start;
        }

        @Override
        public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            var skipped = Math.clamp(start - size, 0, length);
            kept.write(bytes, from + skipped, Math.min(length - skipped, PART_BYTES_MAX - kept.size()));
            size += length;
        }
    }
}
