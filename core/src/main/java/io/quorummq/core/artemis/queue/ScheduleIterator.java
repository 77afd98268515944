/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.group.GroupSchedule;
import java.util.NoSuchElementException;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;
import org.jspecify.annotations.Nullable;

/** Adapts a cursor of a {@link GroupSchedule} to Artemis' iterator. Callers must hold the queue's monitor. */
final class ScheduleIterator implements LinkedListIterator<MessageReference> {
    private final GroupSchedule<MessageReference>.Cursor cursor;

    ScheduleIterator(GroupSchedule<MessageReference>.Cursor cursor) {
        this.cursor = cursor;
    }

    @Override
    public boolean hasNext() {
        return cursor.hasNext();
    }

    @Override
    public MessageReference next() {
        var next = cursor.next();
        if (next == null) {
            throw new NoSuchElementException();
        }
        return next;
    }

    @Override
    public void repeat() {
        cursor.repeat();
    }

    @Override
    public void remove() {
        cursor.take();
    }

    @Override
    public @Nullable MessageReference removeLastElement() {
        return cursor.take();
    }

    @Override
    public void close() {
        cursor.close();
    }
}
