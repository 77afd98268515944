/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.TransactionProperty;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.artemis.core.server.CoreLargeServerMessage;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An acknowledgement that a core consumer has sent while the body of its message was still being streamed. The message stays
 * in delivery, and in the journal, until both the stream and the acknowledgement's transaction have ended.
 *
 * <p>After a commit, the message is acknowledged if its whole body was sent. Otherwise it is rejected, so that it becomes a
 * dead letter or returns to its queue. After a rollback, it is released.
 */
public final class HeldAcknowledgement extends TransactionOperationAbstract {
    /** The reason that the dead letter states. */
    public static final String UNREAD = "the consumer closed before it had read the body";

    private static final Logger LOG = LoggerFactory.getLogger(HeldAcknowledgement.class);
    private static final String ATTACHMENT = "quorummq-held-acknowledgement";
    private static final int PROPERTY = TransactionProperty.HELD_ACKNOWLEDGEMENTS.index();

    private final MessageReference ref;
    private final ServerConsumer consumer;

    /** The consumer's lock, which Artemis holds while it sends a chunk. It guards the fields below. */
    private final Object lock;

    private Body body = Body.STREAMING;
    private boolean isCommitted;
    private boolean isSettled;

    private enum Body {
        STREAMING,
        SENT,
        UNREAD
    }

    /** The held acknowledgements of one transaction. */
    private record Pending(List<HeldAcknowledgement> all) {}

    private HeldAcknowledgement(MessageReference ref, ServerConsumer consumer, boolean isCommitted) {
        this.ref = ref;
        this.consumer = consumer;
        this.lock = ArtemisFields.CONSUMER_LOCK.get(consumer);
        this.isCommitted = isCommitted;
    }

    /** Takes over the acknowledgement of a message that is being streamed. If it returns true, the queue must do nothing. */
    public static boolean hold(
            @Nullable Transaction tx, MessageReference ref, AckReason reason, @Nullable ServerConsumer consumer) {
        if (reason != AckReason.NORMAL
                || !(consumer instanceof ServerConsumerImpl)
                || !(ref.getMessage() instanceof CoreLargeServerMessage)
                || ref.getQueue().isNonDestructive()) {
            return false;
        }
        var held = new HeldAcknowledgement(ref, consumer, tx == null);
        synchronized (held.lock) {
            if (!held.isStreaming()) {
                return false;
            }
            if (consumer.getAttachment(ATTACHMENT) instanceof HeldAcknowledgement earlier) {
                earlier.endStream(Body.UNREAD);
                earlier.settleLater();
            }
            consumer.addAttachment(ATTACHMENT, held);
        }
        if (tx != null) {
            if (tx.getProperty(PROPERTY) == null) {
                tx.putProperty(PROPERTY, new Pending(new ArrayList<>()));
            }
            ((Pending) tx.getProperty(PROPERTY)).all().add(held);
            tx.addOperation(held);
        }
        return true;
    }

    /** Compares IDs, because Artemis wraps the reference of the first message of a group. */
    private boolean isStreaming() {
        var stream = ArtemisFields.CONSUMER_STREAM.get(consumer);
        return stream != null
                && ((MessageReference) ArtemisFields.STREAM_REFERENCE.get(stream)).getMessageID() == ref.getMessageID();
    }

    /** Records that the consumer has been sent the last chunk of a body. The caller holds the consumer's lock. */
    static void onLastChunk(ServerConsumer consumer) {
        if (consumer.getAttachment(ATTACHMENT) instanceof HeldAcknowledgement held) {
            held.endStream(held.isStreaming() ? Body.SENT : Body.UNREAD);
            held.settleLater();
        }
    }

    /** Records that the client discards the rest of the body, as it does when the consumer closes or its session rolls back. */
    public static void onDiscard(ServerConsumer consumer) {
        if (consumer.getAttachment(ATTACHMENT) instanceof HeldAcknowledgement held) {
            held.endStream(Body.UNREAD);
            held.settle();
        }
    }

    private void endStream(Body outcome) {
        synchronized (lock) {
            if (body == Body.STREAMING) {
                body = outcome;
            }
        }
    }

    /** Adds the acknowledgements of the bodies that have been sent to their transaction, before it is prepared or committed. */
    public static void addTo(@Nullable Transaction tx) throws Exception {
        if (tx != null && tx.getProperty(PROPERTY) instanceof Pending pending) {
            for (var held : pending.all()) {
                if (tx.getState() == Transaction.State.ACTIVE && held.claimIf(Body.SENT)) {
                    held.acknowledge(tx);
                }
            }
            pending.all().clear();
        }
    }

    @Override
    public void afterCommit(Transaction tx) {
        synchronized (lock) {
            isCommitted = true;
        }
        settle();
    }

    @Override
    public void afterRollback(Transaction tx) {
        try {
            if (claim()) {
                ref.getQueue().cancel(ref, InstantSource.system().millis());
            }
        } catch (Exception e) {
            logFailure(e);
        }
    }

    /** For callers with the consumer's lock, under which the queue's monitor must not be taken. */
    private void settleLater() {
        ref.getQueue().getExecutor().execute(this::settle);
    }

    private void settle() {
        synchronized (lock) {
            if (!isCommitted) {
                return;
            }
        }
        try {
            if (claimIf(Body.SENT)) {
                acknowledge(null);
            } else if (claimIf(Body.UNREAD)) {
                markUnread(ref);
                ref.getQueue().sendToDeadLetterAddress(null, ref);
            }
        } catch (Exception e) {
            logFailure(e);
        }
    }

    private boolean claimIf(Body expected) {
        synchronized (lock) {
            return body == expected && claim();
        }
    }

    /** Returns true only once, for the caller that is to settle the message. */
    private boolean claim() {
        synchronized (lock) {
            if (isSettled) {
                return false;
            }
            isSettled = true;
            if (equals(consumer.getAttachment(ATTACHMENT))) {
                consumer.removeAttachment(ATTACHMENT);
            }
            return true;
        }
    }

    /** A closed consumer has lost the session that Artemis' audit log asks it for. */
    private void acknowledge(@Nullable Transaction tx) throws Exception {
        ref.getQueue().acknowledge(tx, ref, AckReason.NORMAL, consumer.isClosed() ? null : consumer, true);
    }

    private void logFailure(Exception cause) {
        LOG.error(
                "Queue {}: failed to acknowledge or release message {}. It is unavailable until the next start.",
                ref.getQueue().getName(),
                ref.getMessageID(),
                cause);
    }

    /** Notes that the message is about to be rejected because its body was not read. */
    public static void markUnread(MessageReference ref) {
        ref.setProtocolData(Body.class, Body.UNREAD);
    }

    /** Returns and forgets whether {@link #markUnread} was called for the message. */
    public static boolean takeUnread(MessageReference ref) {
        if (ref.getProtocolData(Body.class) != Body.UNREAD) {
            return false;
        }
        ref.setProtocolData(Body.class, Body.STREAMING);
        return true;
    }
}
