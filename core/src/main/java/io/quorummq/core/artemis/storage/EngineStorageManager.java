/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.extension.Confirmation;
import io.quorummq.core.artemis.message.PriorityLimit;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.message.unreadable.MessageRecords;
import java.io.File;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIOErrorException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.io.IOCriticalErrorListener;
import org.apache.activemq.artemis.core.io.SequentialFile;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalStorageManager;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;
import org.jspecify.annotations.Nullable;

/**
 * The base of every {@link Storage}'s journals. The bodies of large messages stay within the disk limit, and no property of a
 * large core message can fail the load.
 */
@SuppressWarnings("this-escape") // The receivers only keep the reference.
public class EngineStorageManager extends JournalStorageManager implements MessageCopier.Space {
    /** The bodies that sessions are sending, by message id. */
    final Map<Long, HeldBody> heldBodies = new ConcurrentHashMap<>();

    private final BodySpace space;

    public EngineStorageManager(ActiveMQServer server, IOCriticalErrorListener onCriticalError) {
        super(
                server.getConfiguration(),
                server.getCriticalAnalyzer(),
                server.getExecutorFactory(),
                server.getScheduledPool(),
                server.getIOExecutorFactory(),
                onCriticalError);
        this.space = new BodySpace(
                DiskLimit.of(server.getConfiguration()),
                this,
                () -> server.getPagingManager().isDiskFull());
    }

    /** Returns an existing directory on the disk of the large messages. */
    protected File disk() {
        return config.getLargeMessagesLocation();
    }

    /** Returns the free space of that disk which messages may take. */
    protected long usableBytes() {
        return disk().getUsableSpace();
    }

    /** Returns whether the disk is too full even for the broker's own copies of messages. */
    public boolean rejectsCopies() {
        return space.rejectsCopies();
    }

    /** Waits until all earlier writes to large messages take their space on the disk. */
    protected void awaitWrites() throws IOException {}

    @Override
    public LargeServerMessage createCoreLargeMessage(long id, Message head) throws Exception {
        var large = super.createCoreLargeMessage(id, head);
        if (head instanceof LargeServerMessage original) {
            beginCopy(original, large);
        } else {
            // A session replaces a message that does not fit into the journal.
            Confirmation.of(head).mark(large.toMessage());
        }
        return ArrivingCoreMessage.of(head, large);
    }

    @Override
    public void requireSpaceForCopy(LargeServerMessage original) throws ActiveMQException {
        try {
            space.requireForCopy(original.getLargeBody().getBodySize());
        } catch (IOException e) {
            throw new ActiveMQIOErrorException("failed to measure the free disk space: " + e.getMessage(), e);
        }
    }

    @Override
    public void beginCopy(LargeServerMessage original, LargeServerMessage copy) throws ActiveMQException {
        requireSpaceForCopy(original);
        space.mark(copy.getAppendFile(), BodySpace.Use.COPY);
    }

    @Override
    public void addBytesToLargeMessage(SequentialFile file, long id, byte[] bytes) throws Exception {
        space.append(file, bytes.length, () -> super.addBytesToLargeMessage(file, id, bytes));
    }

    @Override
    public void addBytesToLargeMessage(SequentialFile file, long id, ActiveMQBuffer bytes) throws Exception {
        space.append(file, bytes.readableBytes(), () -> super.addBytesToLargeMessage(file, id, bytes));
    }

    /** Returns the executor that appends the records of the message journal, or null if only Artemis knows it. */
    public @Nullable ArtemisExecutor appendExecutor() {
        return null;
    }

    @Override
    public void deleteLargeMessageBody(LargeServerMessage large) throws ActiveMQException {
        var held = heldBodies.get(large.getMessageID());
        if (held == null || !held.postponesDeletionOf(large)) {
            super.deleteLargeMessageBody(large);
        }
    }

    /** Artemis also fails if {@code _AMQ_ORIG_MESSAGE_ID}, which a producer can set, is not a number. */
    @Override
    protected LargeServerMessage parseLargeMessage(ActiveMQBuffer header) throws Exception {
        var start = header.readerIndex();
        LargeServerMessage large;
        try {
            large = super.parseLargeMessage(header);
        } catch (RuntimeException e) {
            header.readerIndex(start);
            large = MessageRecords.decodeLargeCore(header, this);
        }
        PriorityLimit.applyTo(large.toMessage());
        return large;
    }
}
