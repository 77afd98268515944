/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.feature.outbox.EncodedMessage;
import io.quorummq.core.artemis.message.convert.StoredBody;
import io.quorummq.core.management.ExportPage;
import io.quorummq.core.management.ExportedPart;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.Search;
import io.quorummq.core.management.SearchResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.core.server.Queue;

/**
 * Executes one request of an export. The stored form of a message is a byte that says whether it is large, the length of its
 * journal record, that record, and the file of a large message. {@link RestoredMessage} reads it.
 */
final class MessageExporter {
    /** With all readable members and in Base64, a part fits into a request of the default maximum size. */
    private static final int PART_BYTES = 256 << 10;

    private static final int RESPONSE_BYTES = 2 << 20;
    private static final int READABLE_BYTES = 200;
    private static final Pattern CURSOR = Pattern.compile("([^.]*)\\.([0-9]{1,18})\\.([0-9]{1,9})");

    /** The storage ID of the message of which only some parts have been returned. */
    private long unfinished;

    private int returnedParts;
    private boolean isPreviousGone;
    private long bytes;

    CompletionStage<ExportPage> run(
            MessageSearch.Context context, Queue queue, MessageSelection selection, String cursor) {
        var within = CURSOR.matcher(cursor);
        if (within.matches()) {
            unfinished = Long.parseLong(within.group(2));
            returnedParts = Integer.parseInt(within.group(3));
            isPreviousGone = true;
        }
        var search = new Search(selection, isPreviousGone ? within.group(1) : cursor, 0, Integer.MAX_VALUE);
        return new MessageSearch<>(context, queue, search, this::add).run().thenApply(found -> {
            var isWithin = bytes > 0 && returnedParts > 0;
            var next = isWithin ? found.cursor() + "." + unfinished + "." + returnedParts : found.cursor();
            return new ExportPage(
                    isPreviousGone,
                    new SearchResult<>(found.messages(), found.matches(), next, found.examined(), found.total()));
        });
    }

    private boolean add(FoundMessage found, List<ExportedPart> results) {
        var message = found.message();
        var continues = bytes == 0 && returnedParts > 0 && message.getMessageID() == unfinished;
        var done = continues ? returnedParts : 0;
        if (bytes >= RESPONSE_BYTES) {
            returnedParts = 0;
            return false;
        }
        var record = EncodedMessage.recordOf(message);
        var head = ByteBuffer.allocate(1 + Integer.BYTES + record.length)
                .put((byte) (message.isLargeMessage() ? 1 : 0))
                .putInt(record.length)
                .put(record)
                .array();
        var size = head.length + (message.isLargeMessage() ? StoredBody.storedLength(message) : 0);
        var parts = Math.toIntExact(Math.ceilDiv(size, PART_BYTES));
        var view = MessageView.of(found, parts == 1 ? Integer.MAX_VALUE : 0);
        var read = new ArrayList<ExportedPart>();
        try (var file = message.isLargeMessage() ? StoredBody.openStored(message) : InputStream.nullInputStream()) {
            var offset = (long) done * PART_BYTES;
            file.skipNBytes(Math.max(0, offset - head.length));
            var in = new SequenceInputStream(
                    new ByteArrayInputStream(head, (int) Math.min(offset, head.length), head.length), file);
            for (; done < parts && bytes < RESPONSE_BYTES; done++) {
                var part = in.readNBytes((int) Math.min(PART_BYTES, size - (long) done * PART_BYTES));
                read.add(new ExportedPart(view, done + 1, parts, ByteBuffer.wrap(part)));
                bytes += part.length + view.body().text().length() + READABLE_BYTES;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("failed to read the body of message " + found.id(), e);
        }
        results.addAll(read);
        isPreviousGone &= !continues;
        unfinished = message.getMessageID();
        returnedParts = done < parts ? done : 0;
        return done == parts;
    }
}
