/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.message.convert.InternalProperties;
import java.nio.ByteBuffer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.protocol.amqp.connect.mirror.AMQPMirrorControllerSource;
import org.apache.activemq.artemis.protocol.amqp.connect.mirror.ReferenceIDSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the id under which the brokers of a mirror know a message. Every move into or out of a delay bucket stores the
 * message under a new id, so it carries the first one in a property that clients do not see.
 */
final class MirrorIds extends ReferenceIDSupplier {

    private static final SimpleString PROPERTY = SimpleString.of(InternalProperties.PREFIX + "MIRROR_ID");

    MirrorIds(ActiveMQServer server) {
        super(server);
    }

    /** Records on a message that enters a bucket that it was mirrored under this id, unless an id is recorded. */
    static void record(Message message, long id) {
        if (!isRecorded(message)) {
            message.putExtraBytesProperty(
                    PROPERTY, ByteBuffer.allocate(Long.BYTES).putLong(id).array());
        }
    }

    /** Returns whether the message was mirrored before it entered a bucket. */
    static boolean isRecorded(Message message) {
        return recorded(message) != null;
    }

    /** Removes the id that a new message has inherited from the message of which it is a copy. */
    static void remove(Message message) {
        message.removeExtraBytesProperty(PROPERTY);
    }

    private static byte @Nullable [] recorded(Message message) {
        var id = message.getExtraBytesProperty(PROPERTY);
        return id != null && id.length == Long.BYTES ? id : null;
    }

    @Override
    public Long getID(Message message) {
        var id = recorded(message);
        return id == null || message.getBrokerProperty(AMQPMirrorControllerSource.INTERNAL_ID_EXTRA_PROPERTY) != null
                ? super.getID(message)
                : ByteBuffer.wrap(id).getLong();
    }
}
