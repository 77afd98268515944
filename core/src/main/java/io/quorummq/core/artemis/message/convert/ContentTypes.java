/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.List;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.jspecify.annotations.Nullable;

/** Finds the content type of a message. Artemis keeps it in a different place for each protocol. */
public final class ContentTypes {
    /** The property that JMS clients use for the content type of an AMQP message. */
    static final SimpleString JMS_PROPERTY = SimpleString.of(AMQPMessageSupport.JMS_AMQP_CONTENT_TYPE);

    private static final List<SimpleString> PROPERTIES =
            List.of(JMS_PROPERTY, Message.HDR_CONTENT_TYPE, MQTTUtil.MQTT_CONTENT_TYPE_KEY);

    private ContentTypes() {}

    public static @Nullable String of(Message message) {
        if (message instanceof AMQPMessage amqp) {
            amqp.getTimestamp(); // Decodes the fields.
            var fields = AMQPMessageBrokerAccessor.getCurrentProperties(amqp);
            if (fields != null && fields.getContentType() != null) {
                return fields.getContentType().toString();
            }
            // An AMQP client can have received an MQTT message and sent it on.
            return amqp.getObjectProperty(MQTTUtil.MQTT_CONTENT_TYPE_KEY) instanceof String type ? type : null;
        }
        for (var property : PROPERTIES) {
            if (message.getObjectProperty(property) instanceof SimpleString type) {
                return type.toString();
            }
        }
        return null;
    }
}
