/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the matching messages that wait in a queue's memory. The queue is locked only to advance, so a consumer may
 * take a message at any time after it was returned.
 */
public final class WaitingMessages implements Iterator<MessageReference>, AutoCloseable {
    private final Queue queue;
    private final Predicate<MessageReference> matches;
    private final LinkedListIterator<MessageReference> all;
    private @Nullable MessageReference next;

    /**
     * Opens the iterator.
     *
     * @param matches may read anything of a message, but must not look up, create or route
     */
    public WaitingMessages(Queue queue, Predicate<MessageReference> matches) {
        this.queue = queue;
        this.matches = matches;
        synchronized (queue) {
            this.all = queue.iterator();
        }
    }

    @Override
    public boolean hasNext() {
        while (next == null) {
            MessageReference ref;
            synchronized (queue) {
                if (!all.hasNext()) {
                    return false;
                }
                ref = all.next();
            }
            next = testUnlessConsumed(ref, matches) ? ref : null;
        }
        return true;
    }

    /**
     * Properties that are decoded after a message was consumed would stay charged to its address forever. The consumer
     * removes the last reference first, and then needs the message's monitor to read the size that it releases.
     */
    public static boolean testUnlessConsumed(MessageReference ref, Predicate<MessageReference> matches) {
        if (ref.isPaged()) {
            return matches.test(ref);
        }
        var message = ref.getMessage();
        synchronized (message) {
            return message.getRefCount() > 0 && matches.test(ref);
        }
    }

    @Override
    public MessageReference next() {
        var found = hasNext() ? next : null;
        if (found == null) {
            throw new NoSuchElementException();
        }
        next = null;
        return found;
    }

    @Override
    public void close() {
        all.close();
    }
}
