/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.io.IOException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.GroupFirstMessageReference;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.jspecify.annotations.Nullable;

/**
 * Shows a delivery count to AMQP and OpenWire, which ignore the count that is passed with a message. Artemis thus sets
 * the redelivered flag without counting an attempt.
 */
public final class RedeliveredReference extends GroupFirstMessageReference {
    private final MessageReference stored;
    private final int count;
    private final @Nullable Message large;

    private RedeliveredReference(MessageReference stored, int count, @Nullable Message large) {
        super(SimpleString.of(""), stored);
        this.stored = stored;
        this.count = count;
        this.large = large;
    }

    /** Returns a reference that presents the converted message with the given count. */
    @SuppressWarnings("ReferenceEquality")
    static MessageReference showing(MessageReference ref, Message stored, Message converted, int count)
            throws IOException {
        if (count > 1 && converted instanceof AMQPLargeMessage large) {
            return new RedeliveredReference(
                    ref, count, RescannedAmqpMessage.of(large).withDeliveryCount(count));
        }
        var counted = count > ref.getDeliveryCount() ? new RedeliveredReference(ref, count, null) : ref;
        return converted == stored ? counted : new ConvertedMessageReference(counted, converted);
    }

    /** Returns whether the reference of a delivery shows it as repeated although no earlier attempt was counted. */
    public static boolean showsOnlyFlag(MessageReference shown) {
        var counted = shown instanceof ConvertedMessageReference converted ? converted.stored() : shown;
        return counted instanceof RedeliveredReference ref && ref.count > ref.stored.getDeliveryCount();
    }

    /** Returns the queue's own reference for that of a delivery. */
    public static MessageReference stored(MessageReference shown) {
        var counted = shown instanceof ConvertedMessageReference converted ? converted.stored() : shown;
        return counted instanceof RedeliveredReference ref ? ref.stored : counted;
    }

    @Override
    public Message getMessage() {
        return large == null ? stored.getMessage() : large; // The superclass would make a copy.
    }

    @Override
    public int getDeliveryCount() {
        return count;
    }
}
