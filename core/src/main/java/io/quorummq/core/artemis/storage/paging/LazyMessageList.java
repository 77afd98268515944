/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.apache.activemq.artemis.utils.collections.LinkedList;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;
import org.apache.activemq.artemis.utils.collections.NodeStore;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the list in which Artemis keeps all messages of a page that is being read or written, so that only the
 * messages in the {@link PageCache} use memory. {@link Page} is final and offers no way to supply the list.
 */
public final class LazyMessageList implements LinkedList<PagedMessage> {
    private final Supplier<PageContent> content;

    private LazyMessageList(Supplier<PageContent> content) {
        this.content = content;
    }

    /**
     * Makes a new page object take its messages from the given content, which is not requested until they are needed.
     */
    public static void install(Page page, Supplier<PageContent> content) {
        ArtemisFields.PAGE_MESSAGES.setVolatile(page, new LazyMessageList(content));
    }

    /** Sets the message count of a page object, which Artemis would otherwise determine by reading all messages. */
    public static void initializeCount(Page page, PageContent content) {
        var count = content.count();
        if (count > 0) {
            var _ = ArtemisFields.PAGE_MESSAGE_COUNT.compareAndSet(page, 0, count);
        }
    }

    @Override
    public int size() {
        return content.get().count();
    }

    /** Does nothing: Artemis calls this before it writes the message, and readers must not look for it in the file yet. */
    @Override
    public void addTail(PagedMessage message) {}

    @Override
    public @Nullable PagedMessage get(int number) {
        return content.get().message(Objects.checkIndex(number, size()));
    }

    @Override
    public @Nullable PagedMessage peek() {
        return size() == 0 ? null : get(0);
    }

    @Override
    public LinkedListIterator<PagedMessage> iterator() {
        return new Cursor(content.get());
    }

    /** Returns an iterator that begins with the given message, without decoding those before it. */
    public LinkedListIterator<PagedMessage> iterator(int first) {
        var cursor = new Cursor(content.get());
        cursor.number = first;
        cursor.upcoming = first < size() ? content.get().message(first) : null;
        return cursor;
    }

    @Override
    public void forEach(Consumer<PagedMessage> action) {
        new Cursor(content.get()).forEachRemaining(action);
    }

    @Override
    public void addHead(PagedMessage message) {
        throw appendOnly();
    }

    @Override
    public PagedMessage poll() {
        throw appendOnly();
    }

    @Override
    public void clear() {
        throw appendOnly();
    }

    @Override
    public void clearID() {
        throw appendOnly();
    }

    @Override
    public void setNodeStore(NodeStore<PagedMessage> store) {
        throw appendOnly();
    }

    @Override
    public PagedMessage removeWithID(String listId, long id) {
        throw appendOnly();
    }

    private static UnsupportedOperationException appendOnly() {
        return new UnsupportedOperationException(
                "Messages can only be appended to a page; any other insertion is an internal error");
    }

    /**
     * An iterator that also sees messages appended after it has reached the end. It ends early if the page is deleted.
     */
    private static final class Cursor implements LinkedListIterator<PagedMessage> {
        private final PageContent page;
        private int number;
        private long offset;
        private @Nullable EvictableMessage upcoming;

        Cursor(PageContent page) {
            this.page = page;
        }

        @Override
        public boolean hasNext() {
            if (upcoming == null && number < page.count()) {
                upcoming = page.message(number, offset);
            }
            return upcoming != null;
        }

        @Override
        public PagedMessage next() {
            var message = hasNext() ? upcoming : null;
            if (message == null) {
                throw new NoSuchElementException();
            }
            upcoming = null;
            message.wasRead = true;
            number++;
            offset = message.endOffset();
            return message;
        }

        @Override
        public void repeat() {
            throw new UnsupportedOperationException(
                    "A page is read forward only; repeating a message of its iterator is an internal error");
        }

        @Override
        public PagedMessage removeLastElement() {
            throw appendOnly();
        }

        @Override
        public void close() {}
    }
}
