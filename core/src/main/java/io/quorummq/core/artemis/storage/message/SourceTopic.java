/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.artemis.message.convert.InternalProperties;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Finds the topic to which a stored message was published. */
public final class SourceTopic {
    private SourceTopic() {}

    /** Records the topic in a message whose address and routing type will not reveal it. */
    public static void note(Message message, SimpleString topic) {
        message.putExtraBytesProperty(InternalProperties.TOPIC, topic.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Removes the topic of a message that a core client has received and sends on. */
    public static void forget(Message message) {
        if (message.containsProperty(InternalProperties.TOPIC)) {
            message.removeProperty(InternalProperties.TOPIC);
        }
    }

    /** Returns the address of the topic, or null if the message was sent to a queue. */
    static @Nullable String of(Message message) {
        var noted = message.getExtraBytesProperty(InternalProperties.TOPIC);
        if (noted != null) {
            return new String(noted, StandardCharsets.UTF_8);
        }
        // A dead letter and the copy of a divert have their first address in these properties.
        var original = message.getBrokerProperty(Message.HDR_ORIGINAL_ADDRESS);
        var isPublished = original == null
                ? message.getRoutingType() == RoutingType.MULTICAST
                : message.getBrokerProperty(Message.HDR_ORIG_ROUTING_TYPE) instanceof Byte type
                        && type == RoutingType.MULTICAST.getType();
        return isPublished
                ? CompositeAddress.extractAddressName(Objects.toString(original, message.getAddress()))
                : null;
    }
}
