/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.management.BrowsedMessage;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.jspecify.annotations.Nullable;

/** What a tail keeps of a message. It shares nothing with the message, which may be consumed long before it is shown. */
final class TailedMessage {
    /** Covers the objects around the encoded message. */
    private static final int OVERHEAD_BYTES = 1024;

    private final Message copy;
    private final long bytes;

    /** The view of a large message, without the body, whose file is deleted with the message. */
    private final @Nullable BrowsedMessage large;

    /** Must be called before other threads can use the message. */
    TailedMessage(Message message) throws ActiveMQException {
        large = message.isLargeMessage() ? MessageView.of(message, 0) : null;
        copy = large == null ? MessageCopier.copy(message, message.getMessageID()) : selectable(large);
        // The properties exist a second time once they are decoded.
        bytes = OVERHEAD_BYTES + 2L * copy.getEncodeSize();
    }

    /** Returns a message with the fields that selectors read. */
    private static Message selectable(BrowsedMessage view) {
        var metadata = view.metadata();
        var message = new CoreMessage(view.id().value(), 0);
        view.properties().forEach(message::putStringProperty);
        metadata.properties().forEach((name, value) -> message.putObjectProperty(name, value.unwrapped()));
        metadata.correlationId().ifPresent(message::setCorrelationID);
        metadata.type().ifPresent(type -> message.putStringProperty(MessageUtil.TYPE_HEADER_NAME, type));
        metadata.groupId().ifPresent(message::setGroupID);
        return message.setPriority((byte) metadata.priority()).setTimestamp(view.enqueued());
    }

    /** Returns the approximate memory that this takes. */
    long bytes() {
        return bytes;
    }

    boolean matches(Filter selector) {
        return selector.match(copy);
    }

    BrowsedMessage withBody(int bodyLength) {
        return large == null ? MessageView.of(copy, bodyLength) : large;
    }
}
