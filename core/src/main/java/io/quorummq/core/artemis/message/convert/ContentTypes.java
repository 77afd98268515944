/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.List;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.jspecify.annotations.Nullable;

/** Finds the content type of a core message. Artemis keeps it in a different property for each protocol. */
public final class ContentTypes {
    /** The property that JMS clients use for the content type of an AMQP message. */
    static final SimpleString JMS_PROPERTY = SimpleString.of(AMQPMessageSupport.JMS_AMQP_CONTENT_TYPE);

    private static final List<SimpleString> PROPERTIES =
            List.of(JMS_PROPERTY, Message.HDR_CONTENT_TYPE, MQTTUtil.MQTT_CONTENT_TYPE_KEY);

    private ContentTypes() {}

    public static @Nullable String of(Message core) {
        for (var property : PROPERTIES) {
            if (core.getObjectProperty(property) instanceof SimpleString type) {
                return type.toString();
            }
        }
        return null;
    }
}
