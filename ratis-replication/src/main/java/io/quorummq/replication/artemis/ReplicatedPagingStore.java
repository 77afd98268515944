/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.LogCallback;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.impl.PageTimedWriter;
import org.apache.activemq.artemis.core.paging.impl.PagingStoreFactoryNIO;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The paging store of one address, backed by replicated files. A paged message is acknowledged to its sender, and
 * becomes visible to consumers, only once its write is committed. It installs a {@link PageWriter} in place of Artemis'
 * writer.
 */
final class ReplicatedPagingStore extends EnginePagingStore implements PageWriter.AddressPages {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedPagingStore.class);

    private final LeaderFiles files;
    private final PageWriteCompletions answers;
    private final PageWriteBacklog backlog;
    private final PageCommitTracker commits = new PageCommitTracker(getExecutor());
    private final Object releaseLock = new Object();

    /** The directory while it has no address file. */
    private volatile @Nullable ReplicatedFileFactory released;

    ReplicatedPagingStore(
            Storage.Engine engine,
            ReplicatedPagingStoreFactory factory,
            LeaderFiles files,
            PageWriteCompletions answers,
            SimpleString address,
            AddressSettings settings,
            @Nullable SequentialFileFactory directory,
            ArtemisExecutor executor) {
        super(engine, factory, address, settings, directory, executor, true);
        this.files = files;
        this.answers = answers;
        this.backlog = factory.backlog();
    }

    @Override
    public String name() {
        return getStoreName().toString();
    }

    @Override
    public PageWriteCompletions answers() {
        return answers;
    }

    @Override
    public PageWriteBacklog backlog() {
        return backlog;
    }

    @Override
    public void beginBatch() {
        commits.begin(nextPosition());
    }

    /**
     * Writes a message to the current page. Artemis adds the message to the in-memory page, where it can be read,
     * before writing it to the file.
     */
    @Override
    public void write(PagedMessage message) throws Exception {
        if (released != null) {
            reclaim();
        }
        directWritePage(message, false, false);
    }

    /**
     * Deletes the address file if the address has stopped paging and its pages are empty. The next leader then deletes the
     * directory without reading it, and need not load the address before it serves. The empty page stays until then, so
     * that this engine's page numbers and open files remain valid. Must be called on this store's executor.
     */
    void releaseIfDrained() {
        synchronized (releaseLock) {
            if (!mayRelease() || isStorePaging()) {
                return;
            }
            try {
                if (getFileFactory() instanceof ReplicatedFileFactory directory) {
                    var addressFile = directory.find(PagingStoreFactoryNIO.ADDRESS_FILE);
                    var hasOnlyAddressFile = addressFile.isPresent() && directory.nonEmptyFiles() == 1;
                    if (hasOnlyAddressFile) {
                        released = directory;
                        addressFile.get().delete();
                    }
                }
            } catch (Exception e) {
                LOG.debug("Keeping the empty paging directory of address {}", getAddress(), e);
            }
        }
    }

    /** Internal queues and queues with message replay rely on their page numbers, which a release restarts. */
    private boolean mayRelease() {
        var hasDirectory = isStarted() && !isDestroyed() && getFolder() != null;
        return hasDirectory && !hasKeeper() && InternalQueues.of(getAddress()).isEmpty();
    }

    /** An address that always pages must be loaded by the next leader even if it has no messages. */
    @Override
    public boolean startPaging() {
        var hasStarted = super.startPaging();
        if (hasStarted) {
            try {
                reclaim();
            } catch (IOException e) {
                LOG.debug(
                        "Failed to write the address file of {}; the first paged message tries again", getAddress(), e);
            }
        }
        return hasStarted;
    }

    /** Restores the address file, which must precede every message in the log. */
    private void reclaim() throws IOException {
        synchronized (releaseLock) {
            var directory = released;
            if (directory != null && !isDestroyed()) {
                ReplicatedPagingStoreFactory.writeAddressFile(directory, getAddress());
                released = null;
            }
        }
    }

    /**
     * Invokes the callback once everything written so far is committed, whether or not the messages are on the current
     * page.
     */
    @Override
    public void whenCommitted(LogCallback callback) {
        files.barrier(callback);
    }

    @Override
    public void batchCommitted() {
        commits.markOldestCommitted();
        if (!hasPendingIO() && getCursorProvider() instanceof PageCleanup cleanup) {
            cleanup.resume();
        }
    }

    @Override
    public void fence(String reason) {
        files.fence(reason);
    }

    /** Returns the position of the next message, or an earlier position if that message opens a new page. */
    private PageCommitTracker.Position nextPosition() {
        var page = getCurrentPage();
        return page == null
                ? new PageCommitTracker.Position(getCurrentWritingPage() + 1, 0)
                : new PageCommitTracker.Position(page.getPageId(), page.getNumberOfMessages());
    }

    @Override
    public boolean isCommitted(PagedReference ref) {
        return commits.isCommitted(position(ref));
    }

    @Override
    public boolean runWhenCommitted(PagedReference ref, Runnable task) {
        return commits.runWhenCommitted(position(ref), task);
    }

    private static PageCommitTracker.Position position(PagedReference ref) {
        var message = ref.getPagedMessage();
        return new PageCommitTracker.Position(message.getPageNumber(), message.getMessageNumber());
    }

    /** Creates the page writer. This is called from the superclass constructor. */
    @Override
    protected PageTimedWriter createPageTimedWriter(ScheduledExecutorService timer, long retryNanos) {
        var writer = new PageWriter(this, getPageSizeBytes(), getStorageManager(), timer, getExecutor(), retryNanos);
        writer.start();
        return writer;
    }
}
