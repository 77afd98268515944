/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import io.netty.util.collection.LongObjectHashMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.persistence.PersisterIDs;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;

/**
 * Reads the message journal of an Artemis broker that is being imported, which holds the unpaged messages and the state
 * of the paged ones.
 */
final class MessageJournalReader implements SourceJournal.RecordListener {
    private static final Object DUPLICATE_ID = new Object();
    private static final Set<Byte> MESSAGES =
            Set.of(JournalRecordIds.ADD_MESSAGE_PROTOCOL, JournalRecordIds.ADD_LARGE_MESSAGE);

    private final LongObjectHashMap<Object> records = new LongObjectHashMap<>();
    private final Set<Long> preparedLarge = new HashSet<>();
    private int prepared;

    /** A message in the journal. It takes only a few dozen bytes, because there may be millions. */
    private static final class JournalMessage {
        final boolean isLarge;
        long[] queues = {};
        long due;

        JournalMessage(boolean isLarge) {
            this.isLarge = isLarge;
        }
    }

    /** Marks one paged message, or a whole page, as consumed by a queue. */
    private record PagedAck(long queue, long page, int message) {}

    private record PageTransaction(long id) {}

    private record PagedCount(long queue, long messages) {}

    static MessageJournalReader read(Path directory) throws IOException {
        var messages = new MessageJournalReader();
        new SourceJournal(directory, "amq").read(messages);
        return messages;
    }

    @Override
    public void added(RecordInfo record) {
        var in = ActiveMQBuffers.wrappedBuffer(record.data);
        switch (record.getUserRecordType()) {
            case JournalRecordIds.ADD_MESSAGE_PROTOCOL, JournalRecordIds.ADD_LARGE_MESSAGE ->
                records.put(record.id, new JournalMessage(isLarge(record)));
            case JournalRecordIds.DUPLICATE_ID -> records.put(record.id, DUPLICATE_ID);
            case JournalRecordIds.PAGE_TRANSACTION -> records.put(record.id, new PageTransaction(in.readLong()));
            case JournalRecordIds.ACKNOWLEDGE_CURSOR ->
                records.put(record.id, new PagedAck(in.readLong(), in.readLong(), in.readInt()));
            case JournalRecordIds.PAGE_CURSOR_COMPLETE ->
                records.put(record.id, new PagedAck(in.readLong(), in.readLong(), PagedMessageState.WHOLE_PAGE));
            case JournalRecordIds.PAGE_CURSOR_COUNTER_VALUE ->
                records.put(record.id, new PagedCount(in.readLong(), in.readLong()));
            default -> {} // Ignores delivery counts and records that only the source broker can use.
        }
    }

    /**
     * Returns whether the record holds a large message. For protocols other than Core, the first byte of the record
     * identifies the kind of message.
     */
    private static boolean isLarge(RecordInfo record) {
        return record.getUserRecordType() == JournalRecordIds.ADD_LARGE_MESSAGE
                || record.data[0] == PersisterIDs.AMQPLargeMessagePersister_ID
                || record.data[0] == PersisterIDs.AMQPLargeMessagePersisterV2_ID;
    }

    @Override
    public void updated(RecordInfo record) {
        if (!(records.get(record.id) instanceof JournalMessage message)) {
            return;
        }
        var in = ActiveMQBuffers.wrappedBuffer(record.data);
        switch (record.getUserRecordType()) {
            case JournalRecordIds.ADD_REF -> message.queues = with(message.queues, in.readLong());
            case JournalRecordIds.ACKNOWLEDGE_REF -> message.queues = without(message.queues, in.readLong());
            case JournalRecordIds.SET_SCHEDULED_DELIVERY_TIME -> {
                in.readLong(); // Skips the queue ID.
                message.due = in.readLong();
            }
            default -> {}
        }
    }

    private static long[] with(long[] queues, long added) {
        var more = Arrays.copyOf(queues, queues.length + 1);
        more[queues.length] = added;
        return more;
    }

    private static long[] without(long[] queues, long done) {
        return Arrays.stream(queues).filter(queue -> queue != done).toArray();
    }

    @Override
    public void deleted(long id) {
        records.remove(id);
    }

    @Override
    public void prepared(List<RecordInfo> transaction) {
        prepared++;
        transaction.stream()
                .filter(record -> !record.isUpdate && MESSAGES.contains(record.getUserRecordType()) && isLarge(record))
                .forEach(record -> preparedLarge.add(record.id));
    }

    /** Returns the number of prepared transactions. */
    int prepared() {
        return prepared;
    }

    /** Returns the number of IDs stored for duplicate detection. */
    long duplicateIds() {
        return records.values().stream().filter(DUPLICATE_ID::equals).count();
    }

    /** Passes each message that is in a queue to the visitor. */
    void forEach(Visitor visitor) {
        records.forEach((id, record) -> {
            if (record instanceof JournalMessage message && message.queues.length > 0) {
                visitor.visit(id, message.queues, message.isLarge, message.due);
            }
        });
        preparedLarge.forEach(id -> visitor.visit(id, new long[0], true, 0));
    }

    /** Returns the journal's state for the paged messages. */
    PagedMessageState paged() {
        var state = new PagedMessageState();
        for (var record : records.values()) {
            if (record instanceof PagedAck done) {
                state.markConsumed(done.queue, done.page, done.message);
            } else if (record instanceof PageTransaction transaction) {
                state.committed(transaction.id);
            } else if (record instanceof PagedCount count) {
                state.counted(count.queue, count.messages);
            }
        }
        return state;
    }

    interface Visitor {
        /**
         * Visits a message that is in the given queues.
         *
         * @param due the scheduled delivery time in milliseconds since the epoch, or 0
         */
        void visit(long id, long[] queues, boolean isLarge, long due);
    }
}
