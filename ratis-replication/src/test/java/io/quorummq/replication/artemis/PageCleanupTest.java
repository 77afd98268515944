/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.apache.activemq.artemis.core.persistence.impl.nullpm.NullStorageManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests that the record of a page's consumed messages is kept for as long as the page file could reappear after a
 * crash.
 */
final class PageCleanupTest {
    private static final long PAGE = 7;

    private final ArrayDeque<IOCallback> waiting = new ArrayDeque<>();
    private OperationContext context = new OperationContextImpl(Runnable::run);
    private final StorageManager storage = new NullStorageManager() {
        @Override
        public void afterCompleteOperations(IOCallback task) {
            waiting.add(task);
        }

        @Override
        public OperationContext getContext() {
            return context;
        }

        @Override
        public void setContext(OperationContext next) {
            context = next;
        }

        @Override
        public OperationContext newSingleThreadContext() {
            return new OperationContextImpl(Runnable::run);
        }
    };
    private final List<OperationContext> cleanedIn = new ArrayList<>();
    private final PageCleanup cleanup = new PageCleanup(store(), storage);
    private final PageSubscription subscription = cleanup.createSubscription(1, null, true);

    @Test
    void consumedStateIsDroppedOnlyAfterPageDeletionIsDurable() throws Exception {
        subscription.reloadPageInfo(PAGE);

        cleanup.onDeletePage(page());

        assertThat(consumedPages()).containsExactly(PAGE);
        waiting.remove().done();
        assertThat(consumedPages()).isEmpty();
    }

    @Test
    void consumedStateIsKeptWhenPageDeletionFails() throws Exception {
        subscription.reloadPageInfo(PAGE);

        cleanup.onDeletePage(page());
        waiting.remove().onError(6, "the leadership is over");

        assertThat(consumedPages()).containsExactly(PAGE);
    }

    @Test
    void loadingOneAddressDoesNotWaitForWritesOfAnother() throws Exception {
        var ofTheStart = context;

        cleanup.processReload();

        assertThat(cleanedIn).hasSize(1).doesNotContain(ofTheStart);
        assertThat(context).isSameAs(ofTheStart);
    }

    @Test
    void unreadPageIsKeptUntilPendingWriteCompletes() {
        var pages = new PendingWriteStore();
        var unread = new PageCleanup(pages.store(), storage);

        var unused = unread.scheduleCleanup();
        assertThat(pages.replaced).isZero();

        pages.pending = false;
        unread.resume();
        assertThat(pages.replaced).isOne();
    }

    private Page page() throws Exception {
        return new Page(SimpleString.of("orders"), storage, null, null, PAGE);
    }

    private List<Long> consumedPages() {
        var pages = new ArrayList<Long>();
        subscription.forEachConsumedPage(page -> pages.add(page.getPageId()));
        return pages;
    }

    /** Returns a paging store that is not started, so that a cleanup ends right after checking that. */
    private PagingStore store() {
        return (PagingStore) Proxy.newProxyInstance(
                PagingStore.class.getClassLoader(), new Class<?>[] {PagingStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("isStarted")) {
                        cleanedIn.add(context);
                    }
                    return switch (method.getName()) {
                        case "getAddress" -> SimpleString.of("orders");
                        case "writeLock" -> true;
                        case "isStarted" -> false;
                        default -> method.getReturnType() == long.class ? (Object) 0L : null;
                    };
                });
    }

    /** A fake paging store for an address with one page that has a pending write. */
    private static final class PendingWriteStore {
        private static final int REPLACED_MAX = 10;

        private boolean pending = true;
        private int replaced;

        PagingStore store() {
            return (PagingStore) Proxy.newProxyInstance(
                    PagingStore.class.getClassLoader(), new Class<?>[] {PagingStore.class}, this::answer);
        }

        private @Nullable Object answer(Object proxy, Method method, Object[] arguments) throws Exception {
            return switch (method.getName()) {
                case "getAddress" -> SimpleString.of("orders");
                case "isStarted", "isStorePaging", "writeLock" -> true;
                case "hasPendingIO" -> pending;
                case "getFirstPage", "getCurrentWritingPage" -> PAGE;
                case "depage" -> replacedPage();
                case "execute" -> {
                    ((Runnable) arguments[0]).run();
                    yield null;
                }
                default -> {
                    var type = method.getReturnType();
                    yield type == boolean.class ? (Object) false : type == long.class ? (Object) 0L : null;
                }
            };
        }

        /** Mimics Artemis, which replaces a removed page with a new one for as long as a write is pending. */
        private @Nullable Page replacedPage() throws Exception {
            if (++replaced > REPLACED_MAX) {
                throw new IllegalStateException("pages are made without end");
            }
            return pending ? new Page(SimpleString.of("orders"), new NullStorageManager(), null, null, PAGE) : null;
        }
    }
}
