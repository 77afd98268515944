/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.deadletter;

import io.quorummq.core.artemis.message.MessageMapper;
import io.quorummq.core.artemis.part.EnginePart;
import io.quorummq.core.artemis.storage.PageFile;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.paging.PageTransactionInfo;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps dead letters on pages out of the heap. Each came in a transaction of its own, which Artemis remembers in memory and in the journal
 * until the letter is consumed. On a closed page that its queue has not come to, it is made a message of no transaction instead.
 */
public final class PagedDeadLetters implements EnginePart {
    private static final Logger LOG = LoggerFactory.getLogger(PagedDeadLetters.class);
    private static final long PAUSE_SECONDS = 2;

    /** Fewer are not worth writing a page again. */
    private static final int TRANSACTIONS_MIN = 256;

    private final ActiveMQServer server;

    /** For addresses that have got dead letters, the first page that was not looked at. */
    private final Map<SimpleString, AtomicLong> nextPages = new ConcurrentHashMap<>();

    private final AtomicInteger busy = new AtomicInteger();
    private @Nullable ScheduledFuture<?> looks;

    public PagedDeadLetters(ActiveMQServer server) {
        this.server = server;
    }

    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(new Arrivals());
    }

    @Override
    public void start() {
        looks = server.getScheduledPool()
                .scheduleWithFixedDelay(this::look, PAUSE_SECONDS, PAUSE_SECONDS, TimeUnit.SECONDS);
    }

    private void look() {
        var paging = server.getPagingManager();
        if (busy.get() > 0 || paging.getTransactions().size() < TRANSACTIONS_MIN || paging.isDiskFull()) {
            return;
        }
        nextPages.forEach((address, next) -> {
            try {
                var store = server.getAddressInfo(address) == null ? null : paging.getPageStore(address);
                if (store == null) {
                    nextPages.remove(address);
                } else {
                    busy.incrementAndGet();
                    store.execute(() -> goOn(store, next));
                }
            } catch (Exception stopping) {
                LOG.debug("The pages of {} are not looked at", address, stopping);
            }
        });
    }

    /** A page at a time, on the thread on which queues read them. */
    private void goOn(PagingStore store, AtomicLong next) {
        // the pages of an address that was made again count from the beginning
        var page = Math.max(next.accumulateAndGet(store.getCurrentWritingPage(), Math::min), store.getFirstPage());
        if (page >= store.getCurrentWritingPage() || !server.isStarted()) {
            busy.decrementAndGet();
            return;
        }
        next.set(page + 1);
        try {
            settle(store, page);
        } catch (Exception e) {
            LOG.warn("{}: the transactions of page {} stay in memory: {}", store.getAddress(), page, e.toString());
        }
        store.execute(() -> goOn(store, next));
    }

    private void settle(PagingStore store, long number) throws Exception {
        var page = isInMemory(store, number) ? null : store.usePage(number, true, false);
        if (page == null) {
            return;
        }
        var letters = new ArrayList<PagedMessage>();
        try (var all = page.iterator()) {
            all.forEachRemaining(letters::add);
        } finally {
            page.usageDown();
        }
        letters.removeIf(letter -> ownTransaction(store, letter).isEmpty());
        if (letters.isEmpty()) {
            return;
        }
        var numbers = new BitSet();
        letters.forEach(letter -> numbers.set(letter.getMessageNumber()));
        new PageFile(store.newPageObject(number).getFile()).settle(numbers);
        // who has read the page meanwhile would pass over messages whose transaction is gone; the next leader forgets
        // those
        if (!isInMemory(store, number)) {
            for (var letter : letters) {
                ownTransaction(store, letter)
                        .ifPresent(tx -> tx.onUpdate(1, server.getStorageManager(), server.getPagingManager()));
            }
        }
    }

    private static boolean isInMemory(PagingStore store, long number) {
        var page = store.usePage(number, false);
        if (page != null) {
            page.usageDown();
        }
        return page != null;
    }

    /** Its transaction, if that is committed, is remembered for this message alone, and no reader of its queue has been on its page. */
    private Optional<PageTransactionInfo> ownTransaction(PagingStore store, PagedMessage message) {
        var queues = message.getQueueIDs();
        var cursor = queues.length == 1 ? store.getCursorProvider().getSubscription(queues[0]) : null;
        if (cursor == null || !cursor.isPersistent() || cursor.locatePageInfo(message.getPageNumber()) != null) {
            return Optional.empty();
        }
        return Optional.ofNullable(server.getPagingManager().getTransaction(message.getTransactionID()))
                .filter(tx -> tx.isCommit() && tx.getNumberOfMessages() == 1);
    }

    @Override
    public void close() {
        if (looks != null) {
            looks.cancel(false);
        }
    }

    /** Learns which addresses page dead letters, whoever moves them there. */
    private final class Arrivals implements ActiveMQServerMessagePlugin {
        @Override
        public void afterMessageRoute(
                Message message,
                RoutingContext context,
                boolean direct,
                boolean rejectDuplicates,
                RoutingStatus result) {
            if (context.getTransaction() != null
                    && message.getOwner() instanceof PagingStore store
                    && store.isStorePaging()
                    && MessageMapper.deadLetter(message).isPresent()) {
                // what earlier leaders have closed they have settled too, but for their last seconds
                nextPages.computeIfAbsent(
                        store.getAddress(), first -> new AtomicLong(store.getCurrentWritingPage() - 1));
            }
        }
    }
}
