/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.impl.PageReadWriter;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.nullpm.NullStorageManager;

/**
 * Reads the paged messages of an Artemis broker that is being imported. Each address has a directory of numbered page
 * files.
 */
final class SourcePageReader {
    /** The file that names the address of a paging directory. The broker ignores a directory without it. */
    static final String ADDRESS = "address.txt";

    /** The first byte of each message on a page. It is followed by the message's length. */
    private static final byte BEGINNING = '{';

    private static final Pattern PAGE = Pattern.compile("([0-9]{1,18})\\.page");

    private final PagedMessageState state;
    private final MessageJournalReader.Visitor visitor;
    private final StorageManager storage = new NullStorageManager();

    SourcePageReader(PagedMessageState state, MessageJournalReader.Visitor visitor) {
        this.state = state;
        this.visitor = visitor;
    }

    /** Passes each paged message that is still in a queue to the visitor. */
    void read(Path directory) throws IOException {
        try (var stores = Files.newDirectoryStream(directory, Files::isDirectory)) {
            for (var store : stores) {
                if (Files.exists(store.resolve(ADDRESS))) {
                    readStore(store);
                }
            }
        }
    }

    private void readStore(Path store) throws IOException {
        var names = new TreeMap<Long, String>();
        try (var pages = Files.newDirectoryStream(store)) {
            for (var page : pages) {
                var name = PAGE.matcher(String.valueOf(page.getFileName()));
                if (name.matches()) {
                    names.put(Long.parseLong(name.group(1)), name.group());
                }
            }
        }
        for (var page : names.entrySet()) {
            readPage(store, page.getKey(), page.getValue(), page.getKey().equals(names.lastKey()));
        }
    }

    private void readPage(Path store, long number, String name, boolean isLast) throws IOException {
        var files = new ReadOnlyFileFactory(store);
        var file = files.createSequentialFile(name);
        var next = new AtomicInteger();
        try {
            file.open();
            PageReadWriter.readFromSequentialFile(
                    storage,
                    SimpleString.of(store.toString()),
                    files,
                    file,
                    number,
                    message -> visit(message, number, next.getAndIncrement()),
                    PageReadWriter.NO_SKIP,
                    (suspect, position, message) -> {
                        if (!isLast && !isTruncated(store.resolve(name), position)) {
                            throw DamageErrors.inPage(store.resolve(name), "message " + message + " cannot be read");
                        }
                    },
                    null);
            file.close(false, false);
        } catch (ConfigurationException | IOException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException(store.resolve(name) + " cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Returns whether the rest of the page is only an incomplete message or zeros. A crash leaves a page in this state,
     * and the broker then continues with the next page.
     */
    private static boolean isTruncated(Path page, int position) {
        try (var file = FileChannel.open(page)) {
            var rest = ByteBuffer.allocate(Math.toIntExact(file.size() - position));
            while (rest.hasRemaining() && file.read(rest, (long) position + rest.position()) >= 0) {}
            rest.flip();
            return (rest.get() == BEGINNING && rest.getInt() >= rest.remaining())
                    || IntStream.range(0, rest.limit()).allMatch(at -> rest.get(at) == 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void visit(PagedMessage paged, long page, int number) {
        var queues = Arrays.stream(paged.getQueueIDs())
                .filter(queue -> state.isInQueue(queue, page, number))
                .toArray();
        if (queues.length > 0 && state.isCommitted(paged.getTransactionID())) {
            var message = paged.getMessage();
            var due = message.getScheduledDeliveryTime();
            visitor.visit(message.getMessageID(), queues, message.isLargeMessage(), due == null ? 0 : due);
        }
    }
}
