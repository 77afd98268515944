/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.LinkedHashMap;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIOErrorException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.utils.collections.TypedProperties;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Copies a message under a new id, with everything that the broker has added to it. Artemis decodes the copy of a large
 * AMQP message from the bytes that its producer sent, so that it loses its address, its durability and the broker's
 * properties.
 */
public final class MessageCopier {
    /** Implemented by a storage manager that limits the disk space of large messages. */
    public interface Space {
        /** Throws {@code ActiveMQAddressFullException} if the disk has no room for a copy of the message. */
        void requireSpaceForCopy(LargeServerMessage original) throws ActiveMQException;

        /** Checks the same, and applies the limit for copies to a new message instead of the stricter one for producers. */
        void beginCopy(LargeServerMessage original, LargeServerMessage copy) throws ActiveMQException;
    }

    private MessageCopier() {}

    /** Throws if the disk has no room for a copy. {@code Message.copy} would only return null, without the reason. */
    public static void requireSpace(Message original) throws ActiveMQException {
        if (original instanceof LargeServerMessage large && large.getStorageManager() instanceof Space space) {
            space.requireSpaceForCopy(large);
        }
    }

    /** Returns a copy that expires when the original does. */
    public static Message copy(Message original, long id) throws ActiveMQException {
        requireSpace(original);
        var copy = complete(original, original.copy(id));
        if (copy instanceof AMQPMessage amqp) {
            // A time to live would otherwise start again.
            amqp.reloadExpiration(original.getExpiration());
        }
        return copy;
    }

    /** Works like {@link #copy}, but a large AMQP message also loses its expiry, as a dead letter must. */
    public static Message copyForMove(Message original, long id) throws ActiveMQException {
        requireSpace(original);
        var copy = complete(original, original.copy(id, true));
        return copy instanceof AMQPLargeMessage large ? large.setExpiration(0) : copy;
    }

    private static Message complete(Message original, @Nullable Message copy) throws ActiveMQException {
        if (copy == null) {
            throw new ActiveMQIOErrorException("failed to copy the body of large message " + original.getMessageID());
        }
        if (original instanceof AMQPLargeMessage from
                && copy instanceof AMQPLargeMessage to
                && !(to instanceof CopyableAmqpMessage)) {
            copyAdditions(from, to);
        }
        return copy;
    }

    static void copyAdditions(AMQPLargeMessage from, AMQPLargeMessage to) throws ActiveMQException {
        if (from.isDurable() && !to.isDurable()) {
            DurabilityUpgrade.makeDurable(to);
        }
        copySections(from, to);
        to.setDurable(from.isDurable());
        if (from.getExtraProperties() != null) {
            to.setExtraProperties(new TypedProperties(from.getExtraProperties()));
        }
        to.setAddress(from.getAddressSimpleString());
        to.setReencoded(from.isReencoded());
    }

    static void copySections(AMQPMessage from, AMQPMessage to) {
        var header = AMQPMessageBrokerAccessor.getCurrentHeader(from);
        var annotations = AMQPMessageBrokerAccessor.getDecodedMessageAnnotations(from);
        var properties = AMQPMessageBrokerAccessor.getCurrentProperties(from);
        var application = AMQPMessageBrokerAccessor.getDecodedApplicationProperties(from);
        if (header != null) {
            to.setPriority(from.getPriority()); // Creates the header, and sets Artemis' own field as well.
            var own = AMQPMessageBrokerAccessor.getCurrentHeader(to);
            own.setDurable(header.getDurable());
            own.setPriority(header.getPriority());
            own.setTtl(header.getTtl());
            own.setFirstAcquirer(header.getFirstAcquirer());
            own.setDeliveryCount(header.getDeliveryCount());
        }
        if (annotations != null && annotations.getValue() != null) {
            ArtemisFields.AMQP_ANNOTATIONS.set(to, new MessageAnnotations(new LinkedHashMap<>(annotations.getValue())));
        }
        if (properties != null) {
            ArtemisFields.AMQP_PROPERTIES.set(to, new Properties(properties));
        }
        if (application != null && application.getValue() != null) {
            ArtemisFields.AMQP_APPLICATION_PROPERTIES.set(
                    to, new ApplicationProperties(new LinkedHashMap<>(application.getValue())));
        }
    }
}
