/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.OutboxName;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.message.convert.IncomingBody;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.tenant.TenantAdmissions;
import io.quorummq.core.memory.ConversionMemory;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQIOErrorException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/** The internal queue in which the messages for one address of another shard wait. */
final class Outbox {
    /** Larger bodies go from file to file, because every producer could otherwise hold one in memory. */
    private static final long INLINE_BYTES_MAX =
            ConversionMemory.ofThisProcess().bytesMax() / 128;

    private final ActiveMQServer server;
    private final OutboxName name;
    private final Queue queue;
    private final OutboxForwarder forwarder;

    /** The number of messages whose outcome is open. The queue does not count them, but must remain for them. */
    private int reservations;

    private final AtomicLong reservedFileBytes = new AtomicLong();
    private int idleChecks;
    private boolean isClosed;

    Outbox(ActiveMQServer server, OutboxName name, Queue queue, OutboxForwarder forwarder) {
        this.server = server;
        this.name = name;
        this.queue = queue;
        this.forwarder = forwarder;
    }

    /** Returns the configuration of an outbox's queue, which ignores {@code default-ring-size}. */
    static QueueConfiguration configurationOf(OutboxName name) {
        return QueueAddress.queue(name.queue()).setInternal(true).setRingSize(-1L);
    }

    OutboxName name() {
        return name;
    }

    Queue queue() {
        return queue;
    }

    OutboxForwarder forwarder() {
        return forwarder;
    }

    /** Keeps the outbox open for one call of {@link #store}. Returns false if it is being deleted. */
    synchronized boolean reserve() {
        if (!isClosed) {
            reservations++;
            idleChecks = 0;
        }
        return !isClosed;
    }

    /** Ends a reservation without a call of {@link #store}. */
    void cancelReservation() {
        release(0);
    }

    /** Reads the reservations first, because a message reaches the queue before its reservation ends. */
    boolean isInUse() {
        synchronized (this) {
            if (reservations > 0) {
                return true;
            }
        }
        TenantAdmissions.awaitArrivals(queue);
        return queue.getMessageCount() > 0;
    }

    private synchronized void release(long fileBytes) {
        reservedFileBytes.addAndGet(-fileBytes);
        reservations--;
    }

    /** Stores an envelope in the transaction, or else as a write of this thread's operation. */
    void store(Envelope envelope, long nowMillis, @Nullable Transaction tx) throws Exception {
        var storage = server.getStorageManager();
        var isInline = envelope.message().fileBytes() <= INLINE_BYTES_MAX;
        var fileBytes = 0L;
        try {
            requireSpace();
            fileBytes = isInline ? 0 : reserveFile(envelope.estimatedBytes());
            var message = new CoreMessage(
                    storage.generateID(),
                    (isInline ? envelope.estimatedBytes() : 0)
                            + 2 * queue.getName().sizeof());
            message.setAddress(queue.getAddress());
            message.setDurable(true);
            message.setTimestamp(nowMillis);
            if (isInline) {
                writeBody(envelope, message);
            }
            var whole = isInline
                    ? LargeServerMessageImpl.checkLargeMessage(message, storage)
                    : IncomingBody.toLarge(storage, message, envelope::writeTo);
            try {
                MessageRouter.of(server).append(whole, List.of(queue), tx);
            } catch (Exception e) {
                IncomingBody.discard(message, whole);
                throw e;
            }
        } catch (IOException e) {
            throw new ActiveMQIOErrorException(
                    "failed to store a message in the outbox for " + name.address() + ": " + e.getMessage(), e);
        } finally {
            var release = new ReservationRelease(fileBytes);
            if (tx == null || tx.getState() == Transaction.State.ROLLEDBACK) {
                storage.afterCompleteOperations(release);
            } else {
                tx.addOperation(release);
            }
        }
    }

    /** Encodes without an intermediate copy. */
    private static void writeBody(Envelope envelope, CoreMessage message) throws IOException {
        var body = message.getBodyBuffer();
        envelope.writeTo(new OutputStream() {
            @Override
            public void write(int value) {
                body.writeByte((byte) value);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                body.writeBytes(bytes, offset, length);
            }
        });
    }

    /** Rejects the message if the address is full. It cannot block a producer, whose credit is for another address. */
    private void requireSpace() throws ActiveMQAddressFullException {
        if (queue.getPagingStore() instanceof EnginePagingStore pages
                && (pages.dropsMessages()
                        || (pages.getAddressFullMessagePolicy() != AddressFullMessagePolicy.PAGE && pages.isFull()))) {
            throw full();
        }
    }

    /** Applies the size limit to a body in a file, which Artemis does not count. Returns the reserved bytes. */
    private long reserveFile(long bytes) throws ActiveMQAddressFullException {
        if (reservedFileBytes.getAndAdd(bytes) + queue.getPersistentSize() >= bytesMax()) {
            reservedFileBytes.addAndGet(-bytes);
            throw full();
        }
        return bytes;
    }

    private long bytesMax() {
        var pages = queue.getPagingStore();
        var inMemory = server.getAddressSettingsRepository()
                .getMatch(queue.getAddress().toString())
                .getMaxSizeBytes();
        if (pages.getAddressFullMessagePolicy() == AddressFullMessagePolicy.PAGE) {
            var limit = pages.getPageLimitBytes();
            return limit == null ? Long.MAX_VALUE : limit + Math.max(0, inMemory);
        }
        var limit = inMemory > 0 ? inMemory : server.getPagingManager().getMaxSize();
        return limit > 0 ? limit : Long.MAX_VALUE;
    }

    private ActiveMQAddressFullException full() {
        return new ActiveMQAddressFullException("the outbox for " + name.address() + " is full with "
                + queue.getMessageCount() + " messages that wait for another shard; its limits are the address"
                + " settings of " + InternalQueues.OUTBOX.match());
    }

    /** Closes the outbox if it has been empty and unused at this many consecutive calls, and returns whether it did. */
    boolean closeIfIdle(int checksMin) {
        var isEmpty = forwarder.isIdle() && queue.getMessageCount() == 0;
        synchronized (this) {
            idleChecks = isEmpty && reservations == 0 ? idleChecks + 1 : 0;
            if (idleChecks < checksMin) {
                return false;
            }
        }
        if (forwarder.hasStoredMessages()) {
            return false;
        }
        synchronized (this) {
            isClosed = idleChecks > 0;
            return isClosed;
        }
    }

    private final class ReservationRelease extends TransactionOperationAbstract implements IOCallback {
        private final long fileBytes;

        ReservationRelease(long fileBytes) {
            this.fileBytes = fileBytes;
        }

        @Override
        public void afterCommit(Transaction tx) {
            release(fileBytes);
        }

        @Override
        public void afterRollback(Transaction tx) {
            release(fileBytes);
        }

        @Override
        public void done() {
            release(fileBytes);
        }

        @Override
        public void onError(int code, String message) {
            release(fileBytes);
        }
    }
}
