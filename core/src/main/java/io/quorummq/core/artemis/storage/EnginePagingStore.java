/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.connection.flow.UnconfirmedProducers;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.RoutedCopy;
import io.quorummq.core.artemis.storage.message.FrontMark;
import io.quorummq.core.artemis.storage.paging.HeldPagedMessages;
import io.quorummq.core.artemis.storage.paging.LazyMessageList;
import io.quorummq.core.artemis.storage.paging.PageContent;
import io.quorummq.core.artemis.storage.paging.PageCounterOrder;
import io.quorummq.core.artemis.storage.paging.PageSummary;
import io.quorummq.core.artemis.storage.paging.PagingMemory;
import io.quorummq.core.artemis.storage.paging.PagingObserver;
import io.quorummq.core.memory.MemoryBudget.Share;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.io.SequentialFile;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.PagingManager;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.apache.activemq.artemis.core.paging.impl.PageReadWriter;
import org.apache.activemq.artemis.core.paging.impl.PagingStoreFactoryNIO;
import org.apache.activemq.artemis.core.paging.impl.PagingStoreImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RouteContextList;
import org.apache.activemq.artemis.core.settings.HierarchicalRepository;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.settings.impl.DiskFullMessagePolicy;
import org.apache.activemq.artemis.core.settings.impl.PageFullMessagePolicy;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;
import org.apache.activemq.artemis.utils.runnables.AtomicRunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the backlog of one address in page files when it does not fit in memory, for any {@link Storage}. Unlike
 * Artemis' own paging store, it reads pages in small batches within the node's memory budget, and can keep consumed
 * pages for message replay.
 */
@SuppressWarnings("this-escape") // The receivers only keep the reference.
public class EnginePagingStore extends PagingStoreImpl implements HeldPagedMessages.Source {
    private static final Logger LOG = LoggerFactory.getLogger(EnginePagingStore.class);

    private final PagingManager manager;
    private final ActiveMQServer server;
    private final HierarchicalRepository<AddressSettings> allSettings;
    /** The pages that were deleted while earlier pages still exist. */
    private final Set<Long> deletedBetween = ConcurrentHashMap.newKeySet();

    private final TransactionalPages transactionalPages = new TransactionalPages(this);
    private final HeldPagedMessages pagedSends = new HeldPagedMessages(this);
    private final PagingMemory memory;
    private final PageSummaryFiles summaries;
    private final ConcurrentNavigableMap<Long, PageContent> contents = new ConcurrentSkipListMap<>();
    private final BooleanSupplier isConsumed = this::isConsumed;
    private final BooleanSupplier holdsUndeliverable = this::holdsUndeliverable;
    private volatile @Nullable PageKeeper keeper;
    private volatile Runnable countRequested = () -> {};
    private volatile boolean isDestroyed;
    private volatile int queues;
    private int pagingQueues;

    /** Whether a message has left memory since the address last started paging. */
    private volatile boolean wasConsumed;

    /**
     * Creates the store for an address.
     *
     * @param files the factory for the page files, or null if the address has none yet
     * @param syncNonTransactional whether a message outside a transaction is accepted only once it is durable
     */
    protected EnginePagingStore(
            Storage.Engine engine,
            PagingStoreFactoryNIO factory,
            SimpleString address,
            AddressSettings settings,
            @Nullable SequentialFileFactory files,
            ArtemisExecutor executor,
            boolean syncNonTransactional) {
        super(
                address,
                engine.server().getScheduledPool(),
                factory.getSyncTimeout(),
                factory.getPagingManager(),
                engine.server().getStorageManager(),
                files,
                factory,
                address,
                settings,
                executor,
                syncNonTransactional,
                engine.server().getConfiguration()::isPurgePageFolders);
        this.memory = engine.paging();
        this.summaries = new PageSummaryFiles(this, engine.level());
        this.manager = factory.getPagingManager();
        this.server = engine.server();
        this.allSettings = engine.server().getAddressSettingsRepository();
    }

    /**
     * Grants credit even when the disk is full. A producer without credit would wait silently, whereas one with credit
     * gets a rejection that states the reason.
     */
    @Override
    public boolean checkMemory(
            boolean runOnFailure,
            @Nullable Runnable whenAvailable,
            @Nullable Runnable whenBlocking,
            @Nullable Consumer<AtomicRunnable> onBlocked) {
        if (manager.isDiskFull()) {
            if (whenAvailable != null) {
                whenAvailable.run();
            }
            return true;
        }
        var isAdmitted = super.checkMemory(runOnFailure, whenAvailable, whenBlocking, onBlocked);
        if (!isAdmitted) {
            UnconfirmedProducers.onEarlyRejection(server, "address " + getAddress() + " is full");
        }
        return isAdmitted;
    }

    /**
     * Pages the message, and fails if it is for a delay bucket whose pages are already closed. Artemis would store such
     * a message outside the pages, where the delay scheduler never finds it.
     */
    @Override
    public int page(
            Message message,
            @Nullable Transaction tx,
            RouteContextList queues,
            @Nullable Function<Message, Message> decorator,
            boolean useFlowControl)
            throws Exception {
        if (tx != null) {
            PageCounterOrder.updateCountersFirst(tx);
        }
        var isWritten = new boolean[1];
        var credits = isPaging() && FrontMark.isOn(message) && !InternalQueues.DELAY.include(getAddress())
                ? -1
                : super.page(
                        message,
                        tx,
                        queues,
                        paged -> {
                            isWritten[0] = true;
                            return prepare(paged, tx, queues, decorator);
                        },
                        useFlowControl);
        if (credits >= 0 && !isWritten[0]) {
            var addresses = new ArrayList<>(addressesThatDropped(message));
            addresses.add(getAddress());
            message.setUserContext(DroppedAt.class, new DroppedAt(addresses));
        } else if (credits < 0) {
            markCopy(tx, queues);
        }
        if (!message.isLargeMessage()) {
            // Artemis would also drop the message for the other addresses that match, which are not full.
            message.setDropped(false);
        }
        if (credits < 0 && InternalQueues.DELAY.include(getAddress())) {
            throw new ActiveMQIllegalStateException("the paging store of address " + getAddress() + " is closed");
        }
        return credits;
    }

    /**
     * Decorates the message and registers it as a paged send. Artemis calls this only for a message that it is about to
     * page.
     */
    private Message prepare(
            Message message,
            @Nullable Transaction tx,
            RouteContextList targets,
            @Nullable Function<Message, Message> decorator) {
        var paged = decorator == null ? message : decorator.apply(message);
        pagedSends.add(paged.getMessageID(), tx, getStorageManager().getContext());
        markCopy(tx, targets);
        reportPaged(paged, tx, targets.getDurableQueues());
        reportPaged(paged, tx, targets.getNonDurableQueues());
        return paged;
    }

    /** An event for a mirror is not a copy, although it is routed in the transaction of an acknowledgement. */
    private static void markCopy(@Nullable Transaction tx, RouteContextList targets) {
        var durable = targets.getDurableQueues();
        var isCopy = durable.isEmpty()
                ? !targets.getNonDurableQueues().isEmpty()
                : !durable.get(0).isMirrorController();
        if (tx != null && isCopy) {
            RoutedCopy.mark(tx);
        }
    }

    private static void reportPaged(Message message, @Nullable Transaction tx, List<Queue> targets) {
        for (var queue : targets) {
            if (queue instanceof PagingObserver observer) {
                observer.paged(message.getMessageID(), tx);
            }
        }
    }

    @Override
    public HeldPagedMessages pagedSends() {
        return pagedSends;
    }

    /**
     * Creates a page that loads its messages lazily. Artemis would keep all messages of a page in memory for as long as
     * the page is read or written.
     */
    @Override
    public Page newPageObject(long pageId) throws Exception {
        var page = super.newPageObject(pageId);
        LazyMessageList.install(page, () -> content(page));
        return page;
    }

    private PageContent content(Page page) {
        return contents.computeIfAbsent(page.getPageId(), id -> {
            var content = new PageContent(
                    getAddress(), id, page.getFile().cloneFile(), getStorageManager(), memory, () -> isDeleted(id));
            if (!isDeleted(id)) { // Looking for the summary would recreate a deleted directory.
                summaries.read(id).ifPresent(summary -> content.initializeCount(summary.messages()));
            }
            return content;
        });
    }

    /** Returns a file in the directory of this address. */
    SequentialFile file(String name) throws Exception {
        return getFileFactory().createSequentialFile(name);
    }

    /** Moves this address ahead of the others if {@link PageRecount} has yet to count it. */
    public void requestCount() {
        countRequested.run();
    }

    void onCountRequest(Runnable listener) {
        countRequested = listener;
    }

    PageSummaryFiles summaries() {
        return summaries;
    }

    /** Returns false only if the page has no message with one of these IDs. Must be called on the executor of this store. */
    public boolean mayHaveAny(long page, Set<Long> ids) {
        return summaries.mayHaveAny(page, ids);
    }

    /** Stores the summary of a page that was read on another thread, or continues it if the page is not full. */
    void writeSummarySoon(long page, PageSummary summary, boolean isFull) {
        execute(() -> {
            try {
                var written = getCurrentPage();
                if (isFull) {
                    summaries.write(page, summary);
                } else if (written != null && written.getPageId() == page) {
                    summaries.resume(written, summary);
                }
            } catch (Exception e) {
                LOG.debug("Failed to store the summary of page {} of address {}", page, getAddress(), e);
            }
        });
    }

    @Override
    public @Nullable Page usePage(long pageId, boolean createEntry, boolean createFile) {
        var page = super.usePage(pageId, createEntry, createFile);
        if (page != null && createEntry && page.getNumberOfMessages() == 0) {
            LazyMessageList.initializeCount(page, content(page));
        }
        return page;
    }

    /**
     * Continues writing after the last valid record, or on a new page if a crash left an incomplete record. A large page
     * is not continued either, because finding its last record would prolong the failover.
     */
    @Override
    protected void reloadLivePage(long pageId) throws Exception {
        super.reloadLivePage(pageId);
        var page = getCurrentPage();
        if (page.getSize() >= PageSummaryFiles.PAGE_BYTES_MIN && getPageLimitBytes() == null) {
            forceAnotherPage();
            return;
        }
        var content = content(page);
        LazyMessageList.initializeCount(page, content);
        if (content.validBytes() == page.getSize()) {
            page.getFile().position(page.getSize());
        } else {
            forceAnotherPage();
        }
    }

    @Override
    protected void directWritePage(PagedMessage message, boolean lineUp, boolean isReplicated) throws Exception {
        var previous = getCurrentPage();
        var previousBytes = previous == null ? 0 : previous.getSize();
        // Artemis enforces page-limit-bytes by counting pages, so these have to keep their size.
        if (previous != null
                && getPageLimitBytes() == null
                && memory.isPageFull(previous.getNumberOfMessages(), previousBytes)) {
            forceAnotherPage();
        } else if (previousBytes + message.getEncodeSize() + PageReadWriter.SIZE_RECORD > getPageSizeBytes()) {
            awaitReaders(); // Artemis is about to open the next page.
        }
        super.directWritePage(message, lineUp, isReplicated);
        var page = getCurrentPage();
        var isNew = page.getNumberOfMessages() == 1;
        content(page).written(message, Math.toIntExact(page.getSize() - (isNew ? 0 : previousBytes)));
        summaries.written(page, message);
        // Readers that keep up have passed that page, and the others are too far behind to benefit from caching it.
        var earlier = isNew ? contents.get(page.getPageId() - 2) : null;
        if (earlier != null) {
            earlier.evictUnread();
        }
    }

    /** A reader that found the end of the page before the last write would skip that message if it then saw the next page. */
    @Override
    public void forceAnotherPage(boolean usesExecutor) throws Exception {
        awaitReaders();
        super.forceAnotherPage(usesExecutor);
    }

    /** Waits for the readers that are looking for their next message, or for its transaction. */
    void awaitReaders() {
        var queues = new ArrayList<PageSubscription>();
        getCursorProvider().forEachSubscription(queues::add);
        for (var queue : queues) {
            synchronized (queue) { // Artemis' iterators search under this lock.
                queue.getId();
            }
        }
    }

    /**
     * Durably marks these messages of a page as sent without a transaction, so that readers no longer look up their
     * transactions. Must be called on this store's executor.
     */
    public void eraseTransactionIds(long pageId, BitSet numbers) throws Exception {
        if (!numbers.isEmpty()) {
            var page = newPageObject(pageId);
            content(page).rewrite(() -> new PageTransactionEraser(page.getFile()).eraseTransactionIds(numbers));
            summaries.summarize(pageId);
        }
    }

    /**
     * Updates the size, and also starts paging when the unpaged messages of all addresses together have used up their
     * share of the memory budget, or would prolong a failover.
     */
    @Override
    public void addSize(int bytes, boolean sizeOnly, boolean affectGlobal) {
        super.addSize(bytes, sizeOnly, affectGlobal);
        if (sizeOnly) {
            return;
        }
        if (bytes < 0) {
            if (!wasConsumed) {
                wasConsumed = true;
            }
        } else if (!isStorePaging()
                && getAddressFullMessagePolicy() == AddressFullMessagePolicy.PAGE
                && (!memory.hasCapacityForUnpaged(getAddressSize(), manager.getGlobalSize(), isConsumed)
                        || (memory.prolongsFailover(
                                        getAddressElements(), manager.getGlobalMessages(), holdsUndeliverable)
                                && isPlainIdleBacklog()))) {
            startPaging();
        }
    }

    /** Returns whether this is the dead-letter or expiry address of the address settings that apply to it. */
    private boolean holdsUndeliverable() {
        var settings = allSettings.getMatch(getAddress().toString());
        return getAddress().equals(settings.getDeadLetterAddress())
                || getAddress().equals(settings.getExpiryAddress());
    }

    /** Last-value, ring and non-destructive queues are excluded, because they work on the messages in memory. */
    private boolean isPlainIdleBacklog() {
        if (isConsumed()) {
            return false;
        }
        var isPlain = new AtomicBoolean(true);
        getCursorProvider().forEachSubscription(subscription -> {
            var queue = subscription.getQueue();
            if (queue == null
                    || !queue.isDurable()
                    || queue.isLastValue()
                    || queue.isNonDestructive()
                    || queue.getRingSize() >= 0) {
                isPlain.set(false);
            }
        });
        return isPlain.get();
    }

    private boolean isConsumed() {
        if (wasConsumed) {
            return true;
        }
        var consumers = new AtomicInteger();
        getCursorProvider().forEachSubscription(subscription -> {
            var queue = subscription.getQueue();
            consumers.addAndGet(queue == null ? 0 : queue.getConsumerCount());
        });
        return consumers.get() > 0;
    }

    /**
     * Returns whether there is enough memory to stop paging. Otherwise, a drained address would resume paging with its
     * next message and create a file each time.
     */
    boolean hasRoomToStopPaging() {
        return getAddressFullMessagePolicy() != AddressFullMessagePolicy.PAGE
                || memory.hasCapacityForUnpaged(
                        memory.budget().bytes(Share.UNPAGED_MESSAGES) / 100, manager.getGlobalSize(), () -> true);
    }

    @Override
    public boolean startPaging() {
        var hasStarted = super.startPaging();
        if (hasStarted) {
            wasConsumed = false;
            addQueues(0);
        }
        return hasStarted;
    }

    /** Records a change in the number of queues, and brings the engine's count of paging queues up to date. */
    void addQueues(int difference) {
        synchronized (contents) {
            queues += difference;
            var paging = isStorePaging() ? queues : 0;
            memory.addPagingQueues(paging - pagingQueues);
            pagingQueues = paging;
        }
    }

    @Override
    public void destroy() throws Exception {
        isDestroyed = true;
        contents.values().forEach(PageContent::deleted);
        super.destroy();
    }

    protected boolean isDestroyed() {
        return isDestroyed;
    }

    private record DroppedAt(List<SimpleString> addresses) {}

    /** Returns the full addresses that have dropped the message, which Artemis reports as stored. */
    public static List<SimpleString> addressesThatDropped(Message message) {
        return message.getUserContext(DroppedAt.class) instanceof DroppedAt dropped ? dropped.addresses() : List.of();
    }

    /** Returns whether the address is full and would fail the transaction of a message that arrives now. */
    public boolean rejectsMessages() {
        return switch (getAddressFullMessagePolicy()) {
            case FAIL -> isFull();
            case PAGE -> isPageFull() && getPageFullMessagePolicy() == PageFullMessagePolicy.FAIL;
            case DROP, BLOCK -> false;
        };
    }

    /** Returns whether Artemis would accept a message that arrives now and then drop it. */
    public boolean dropsMessages() {
        if (manager.isDiskFull()
                && allSettings.getMatch(getAddress().toString()).getDiskFullMessagePolicy()
                        == DiskFullMessagePolicy.DROP) {
            return true;
        }
        return switch (getAddressFullMessagePolicy()) {
            case DROP -> isFull();
            case PAGE -> isPageFull() && getPageFullMessagePolicy() != PageFullMessagePolicy.FAIL;
            case FAIL, BLOCK -> false;
        };
    }

    /**
     * Sets the keeper that decides which pages are retained, and forces paging regardless of the address-full policy in
     * broker.xml. With null, only pages that still have to be read are kept.
     */
    public void setKeeper(@Nullable PageKeeper decides) {
        keeper = decides;
        enforceAddressFullMessagePolicy(decides == null ? null : AddressFullMessagePolicy.PAGE);
        if (decides == null) {
            applySetting(allSettings.getMatch(getAddress().toString()));
        }
    }

    /** Returns whether pages may be retained after all their messages were consumed. */
    protected boolean hasKeeper() {
        return keeper != null;
    }

    private boolean keeps(long page) {
        var decides = keeper;
        return decides != null && decides.retainsPage(page);
    }

    /**
     * Stops paging, unless the address retains its pages or is a delay bucket. A bucket must always page, because
     * Artemis would keep the next message of a drained bucket in memory.
     */
    @Override
    public void stopPaging() {
        super.stopPaging();
        addQueues(0);
        if (hasKeeper() || InternalQueues.DELAY.include(getAddress())) {
            startPaging();
        }
    }

    /**
     * Removes the first page unless it has to stay. If the last queue is deleted while a message is being written to
     * the last page, Artemis would loop forever: it keeps replacing that page with the next one until no write is
     * pending, while holding the lock that the writer waits for.
     */
    @Override
    public @Nullable Page depage() throws Exception {
        var isLast = getFirstPage() == getCurrentWritingPage();
        if (keeps(getFirstPage()) || (isLast && queues > 0 && !hasRoomToStopPaging())) {
            return null;
        }
        return isLast && queues == 0 && hasPendingIO() ? null : deleted(super.depage());
    }

    private @Nullable Page deleted(@Nullable Page page) {
        var content = page == null ? null : contents.remove(page.getPageId());
        if (content != null) {
            content.deleted();
        }
        if (page != null) {
            deleteSummary(page.getPageId());
        }
        // A slow reader may have requested a deleted page again.
        contents.headMap(Math.min(getFirstPage(), getCurrentWritingPage())).clear();
        return page;
    }

    private void deleteSummary(long page) {
        try {
            summaries.delete(page);
        } catch (Exception e) {
            throw new IllegalStateException(
                    "failed to delete the summary of page " + page + " of address " + getAddress(), e);
        }
    }

    @Override
    public @Nullable Page removePage(int pageId) {
        var removed = keeps(pageId) ? null : deleted(super.removePage(pageId));
        if (removed != null) {
            deletedBetween.removeIf(page -> page < getFirstPage());
            deletedBetween.add(removed.getPageId());
        }
        return removed;
    }

    /**
     * Returns whether the message's page was deleted because all of its messages were consumed. Artemis discards the
     * page's acknowledgements at the same time, and would return the rest of the page again to a reader that was in the
     * middle of it.
     */
    public boolean isDeleted(PagedReference ref) {
        return isDeleted(ref.getPagedMessage().getPageNumber());
    }

    /** Returns whether the page lies between the first and the current one. A number outside them can be used again. */
    public boolean spans(long page) {
        return page >= getFirstPage() && page <= getCurrentWritingPage();
    }

    boolean isDeleted(long page) {
        return isDestroyed || page < getFirstPage() || deletedBetween.contains(page);
    }

    /**
     * Returns the pages that may hold messages of transactions that the engine still tracks. Must be used on this
     * store's executor.
     */
    TransactionalPages transactionalPages() {
        return transactionalPages;
    }

    /** Returns whether the message is durably committed. Artemis exposes it to readers of the page before that. */
    public boolean isCommitted(PagedReference ref) {
        return true;
    }

    /**
     * Runs the task once the message is durably committed. The task runs on the thread that reads the pages, after the
     * tasks of earlier messages.
     *
     * @return false if there is nothing to wait for, in which case the task is not run
     */
    public boolean runWhenCommitted(PagedReference ref, Runnable task) {
        return false;
    }
}
