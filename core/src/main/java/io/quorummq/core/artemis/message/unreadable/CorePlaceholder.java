/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.unreadable;

import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.jspecify.annotations.Nullable;

/**
 * The placeholder for a core message with {@link UnreadableContent}. It replaces the ways in which Artemis copies and
 * stores a message, so that the original bytes are kept.
 */
final class CorePlaceholder extends CoreMessage {
    private final UnreadableContent content;

    private CorePlaceholder(long id, @Nullable SimpleString address, UnreadableContent content) {
        super(id, 0);
        this.content = content;
        setAddress(address).setDurable(true);
        getProperties(); // Artemis would search for them in the buffer.
        content.attachTo(this);
    }

    static Message read(ActiveMQBuffer record, Throwable failure) {
        return new CorePlaceholder(
                record.readLong(),
                record.readNullableSimpleString(),
                new UnreadableContent(record, record.readInt(), failure));
    }

    @Override
    public ICoreMessage copy() {
        return new CorePlaceholder(getMessageID(), getAddressSimpleString(), content);
    }

    @Override
    public int getPersistSize() {
        return content.persistSize();
    }

    @Override
    public void persist(ActiveMQBuffer record) {
        content.persist(record);
    }

    @Override
    public int getMemoryEstimate() {
        return super.getMemoryEstimate() + content.persistSize();
    }
}
