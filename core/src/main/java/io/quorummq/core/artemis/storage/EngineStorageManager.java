/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.message.PriorityLimit;
import io.quorummq.core.artemis.message.unreadable.MessageRecords;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.io.IOCriticalErrorListener;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalStorageManager;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;
import org.jspecify.annotations.Nullable;

/** The base of every {@link Storage}'s journals, in which no property of a large core message can fail the load. */
public class EngineStorageManager extends JournalStorageManager {
    public EngineStorageManager(ActiveMQServer server, IOCriticalErrorListener onCriticalError) {
        super(
                server.getConfiguration(),
                server.getCriticalAnalyzer(),
                server.getExecutorFactory(),
                server.getScheduledPool(),
                server.getIOExecutorFactory(),
                onCriticalError);
    }

    /** Returns the executor that appends the records of the message journal, or null if only Artemis knows it. */
    public @Nullable ArtemisExecutor appendExecutor() {
        return null;
    }

    @Override
    public void deleteLargeMessageBody(LargeServerMessage large) throws ActiveMQException {
        if (!HeldBody.postponesDeletionOf(large)) {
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
