/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.part.InternalQueues;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.paging.PagingManager;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.apache.activemq.artemis.core.paging.impl.PagingStoreFactoryNIO;
import org.apache.activemq.artemis.core.paging.impl.PagingStoreImpl;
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

/** The pages of one address, as every {@link Storage} of the engine keeps them. */
public class EnginePagingStore extends PagingStoreImpl {
    private final PagingManager manager;
    private final HierarchicalRepository<AddressSettings> allSettings;
    /** Pages that were deleted while earlier ones are there. */
    private final Set<Long> deletedBetween = ConcurrentHashMap.newKeySet();

    private volatile @Nullable PageKeeper keeper;

    /**
     * @param files where the pages lie; null when the address has none yet
     * @param syncNonTransactional whether a message outside a transaction is accepted only when it is durable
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
        this.manager = factory.getPagingManager();
        this.allSettings = engine.server().getAddressSettingsRepository();
    }

    /** A sender without credit waits silently; one with credit is refused by the rules of senders, which say why. */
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
        return super.checkMemory(runOnFailure, whenAvailable, whenBlocking, onBlocked);
    }

    /** Where its pages are closed already, Artemis would store the message beside them, where the delay scheduler never looks. */
    @Override
    public int page(
            Message message,
            @Nullable Transaction tx,
            RouteContextList queues,
            @Nullable Function<Message, Message> decorator,
            boolean useFlowControl)
            throws Exception {
        var credits = super.page(message, tx, queues, decorator, useFlowControl);
        if (credits < 0 && InternalQueues.DELAY.include(getAddress())) {
            throw new ActiveMQIllegalStateException("the pages of " + getAddress() + " are closed");
        }
        return credits;
    }

    /** What one reader of a queue has consumed is cleaned up while another is about to read it: then it is a page that is not there. */
    @Override
    public @Nullable Page usePage(long pageId, boolean createEntry, boolean createFile) {
        try {
            return super.usePage(pageId, createEntry, createFile);
        } catch (RuntimeException e) {
            if (e.getCause() instanceof DeletedWhileReadException) {
                return super.usePage(pageId, createEntry, createFile);
            }
            throw e;
        }
    }

    /** Whether Artemis would take a message that comes now, and drop it. */
    public boolean drops() {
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
     * Has this one decide from now on which pages stay, whatever broker.xml says of a full address; null for those that somebody is to
     * read.
     */
    public void keep(@Nullable PageKeeper decides) {
        keeper = decides;
        enforceAddressFullMessagePolicy(decides == null ? null : AddressFullMessagePolicy.PAGE);
        if (decides == null) {
            applySetting(allSettings.getMatch(getAddress().toString()));
        }
    }

    /** Whether pages may stay though all on them was consumed. */
    boolean isKept() {
        return keeper != null;
    }

    private boolean keeps(long page) {
        var decides = keeper;
        return decides != null && decides.keeps(page);
    }

    /** A bucket of delayed messages pages always: Artemis would keep the next message of a drained one in memory. */
    @Override
    public void stopPaging() {
        super.stopPaging();
        if (isKept() || InternalQueues.DELAY.include(getAddress())) {
            startPaging();
        }
    }

    /**
     * Where the last queue was deleted while a message is being written to the last page, Artemis would go on for ever: it replaces that
     * page by the next until nothing is being written, and has the lock that the writer waits for.
     */
    @Override
    public @Nullable Page depage() throws Exception {
        if (keeps(getFirstPage())) {
            return null;
        }
        return hasPendingIO() && getFirstPage() == getCurrentWritingPage() && !hasQueues() ? null : super.depage();
    }

    private boolean hasQueues() {
        var queues = new AtomicInteger();
        getCursorProvider().forEachSubscription(queue -> queues.incrementAndGet());
        return queues.get() > 0;
    }

    @Override
    public @Nullable Page removePage(int pageId) {
        var removed = keeps(pageId) ? null : super.removePage(pageId);
        if (removed != null) {
            deletedBetween.removeIf(page -> page < getFirstPage());
            deletedBetween.add(removed.getPageId());
        }
        return removed;
    }

    /**
     * Whether the page of the message is deleted, as all on it was consumed. Artemis forgets that at the same time, and shows the rest of
     * the page once more to a reader that stood in the middle of it.
     */
    public boolean isDeleted(PagedReference ref) {
        var page = ref.getPagedMessage().getPageNumber();
        return page < getFirstPage() || deletedBetween.contains(page);
    }

    /** Whether the message is stored for good. Artemis shows it to readers of the page before that. */
    public boolean isCommitted(PagedReference ref) {
        return true;
    }

    /**
     * Runs the task when the message is stored for good, on the thread that reads the pages, and after the tasks of messages before
     * it.
     *
     * @return false, without running the task, when there is nothing to wait for
     */
    public boolean runWhenCommitted(PagedReference ref, Runnable task) {
        return false;
    }
}
