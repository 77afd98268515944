/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.storage.paging.PageRecordReader;
import io.quorummq.core.artemis.storage.paging.PageSummary;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import org.apache.activemq.artemis.core.io.SequentialFile;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link PageSummary} of each full page of one address in a file next to the page. A summary is written
 * after its page and deleted before it, so it never describes a later page with the same number. Changes must be made
 * on the executor of the address's store.
 */
final class PageSummaryFiles {
    /** A smaller page is read as quickly as its summary. */
    static final int PAGE_BYTES_MIN = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(PageSummaryFiles.class);

    private final EnginePagingStore store;
    private final FeatureLevel level;

    /** The summary of the page that is being written, or null if earlier messages of that page are unknown. */
    private @Nullable PageSummary current;

    private long currentPage;

    /** Spares a lookup the files of most pages. */
    private final Map<Long, LongPredicate> idRanges = new ConcurrentHashMap<>();

    PageSummaryFiles(EnginePagingStore store, FeatureLevel level) {
        this.store = store;
        this.level = level;
    }

    /** Returns false only if the page has no message with one of these IDs. */
    boolean mayHaveAny(long page, Set<Long> ids) {
        synchronized (this) {
            if (current != null && page == currentPage) {
                return current.mayHaveAny(ids);
            }
        }
        // Reading a summary notes its range, which is quicker to test than its hashes.
        return isInRange(page, ids)
                && read(page)
                        .map(summary -> isInRange(page, ids) && summary.mayHaveAny(ids))
                        .orElse(true);
    }

    private boolean isInRange(long page, Set<Long> ids) {
        return ids.stream().anyMatch(idRanges.getOrDefault(page, _ -> true)::test);
    }

    /** Continues a summary of the page that an earlier engine was writing, unless that page has grown since it was read. */
    synchronized void resume(Page page, PageSummary summary) {
        if (current == null && page.getNumberOfMessages() == summary.messages()) {
            current = summary;
            currentPage = page.getPageId();
        }
    }

    /** Records a message that was just written. The first message of a page completes the page before it. */
    synchronized void written(Page page, PagedMessage message) throws Exception {
        if (page.getNumberOfMessages() == 1) {
            if (current != null && currentPage < page.getPageId()) {
                write(currentPage, current);
            }
            current = new PageSummary();
            currentPage = page.getPageId();
        }
        if (current != null && current.messages() < page.getNumberOfMessages()) {
            current.add(message);
        }
    }

    /** Reads a full page to summarize it, after its transaction IDs have been erased. */
    void summarize(long page) throws Exception {
        if (page < store.getCurrentWritingPage()) {
            var summary = new PageSummary();
            try (var records = new PageRecordReader(pageFile(page), 0)) {
                while (summary.isComplete() && records.next()) {
                    summary.add(records.decode(store.getStorageManager()));
                }
            }
            write(page, summary);
        }
    }

    /** Stores the summary of a page that is no longer written, if that page still exists and needs one. */
    void write(long page, PageSummary summary) throws Exception {
        if (!summary.isComplete() || store.isDeleted(page)) {
            return;
        }
        var messages = pageFile(page);
        if (messages.exists() && messages.size() >= PAGE_BYTES_MIN) {
            delete(page);
            var file = summaryFile(page);
            file.open();
            try {
                file.writeDirect(summary.encode(messages.size(), level.allows(FeatureLevel.MESSAGE_IDS)), false);
                idRanges.put(page, summary.idRange());
            } finally {
                file.close(false, false);
            }
        }
    }

    /** Returns the stored summary of a page. Without one, the page itself must be read. */
    Optional<PageSummary> read(long page) {
        try {
            var file = summaryFile(page);
            if (!file.exists()) {
                return Optional.empty();
            }
            file.open();
            try {
                var stored = ByteBuffer.allocate(Math.toIntExact(file.size()));
                file.read(stored);
                var summary = PageSummary.decode(stored, pageFile(page).size());
                summary.ifPresent(found -> idRanges.computeIfAbsent(page, _ -> found.idRange()));
                return summary;
            } finally {
                file.close(false, false);
            }
        } catch (Exception e) {
            LOG.debug("Failed to read the summary of page {} of address {}", page, store.getAddress(), e);
            return Optional.empty();
        }
    }

    void delete(long page) throws Exception {
        idRanges.remove(page);
        if (page == currentPage) {
            current = null;
        }
        var file = summaryFile(page);
        if (file.exists()) {
            file.delete();
        }
    }

    private SequentialFile pageFile(long page) throws Exception {
        return store.file(store.createFileName(page));
    }

    private SequentialFile summaryFile(long page) throws Exception {
        return store.file(store.createFileName(page).replace(".page", ".summary"));
    }
}
