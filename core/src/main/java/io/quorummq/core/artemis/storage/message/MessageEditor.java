/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.BodySections;
import io.quorummq.core.artemis.message.convert.MqttFields;
import io.quorummq.core.management.MessageChange;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.Section;

/** Changes the body and the properties of a message of any protocol that is not stored yet. The body keeps its type. */
public final class MessageEditor {
    private static final SimpleString EDITED_BY = SimpleString.of("_AMQ_EDITED_BY");
    private static final String STOMP_LENGTH = "content-length";

    private MessageEditor() {}

    /** Returns the user who has last edited the message, or an empty string. */
    public static String editorOf(Message message) {
        return Objects.toString(message.getBrokerProperty(EDITED_BY), "");
    }

    /** Returns the edited message, which is another object if it has a new body. */
    public static Message apply(Message message, MessageChange.Edit edit, String user) {
        var edited = edit.body() == null ? message : withBody(message, new MessageBody(edit.body(), edit.isBase64()));
        var values = new LinkedHashMap<String, Object>();
        edit.properties().forEach((name, value) -> {
            var plain = value.unwrapped();
            edited.putObjectProperty(
                    name, edited instanceof AMQPMessage && plain instanceof byte[] bytes ? new Binary(bytes) : plain);
            values.put(name, value.text());
        });
        edit.removed().forEach(edited::removeProperty);
        if (MqttFields.isFromMqtt(edited)) {
            MqttFields.setUserProperties(edited, values, edit.removed());
        }
        edited.setBrokerProperty(EDITED_BY, SimpleString.of(user));
        MessageEncoding.update(edited);
        return edited;
    }

    private static Message withBody(Message message, MessageBody body) {
        var size = ConversionSizeLimit.of(message);
        if (size > MessageBody.DECODED_BYTES_MAX) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "bytes of the body to replace", size, "up to " + MessageBody.DECODED_BYTES_MAX);
        }
        return message instanceof AMQPMessage amqp ? amqpWith(amqp, body) : coreWith(message.toCore(), body);
    }

    private static Message coreWith(ICoreMessage original, MessageBody body) {
        var edited = new CoreMessage(
                original.getMessageID(), CoreMessage.BODY_OFFSET + body.text().length());
        edited.moveHeadersAndProperties(original);
        edited.removeProperty(Message.HDR_LARGE_COMPRESSED);
        edited.removeProperty(Message.HDR_LARGE_BODY_SIZE);
        switch (original.getType()) {
            case Message.TEXT_TYPE -> edited.getBodyBuffer().writeNullableSimpleString(SimpleString.of(textOf(body)));
            case Message.BYTES_TYPE, Message.DEFAULT_TYPE ->
                edited.getBodyBuffer().writeBytes(bytesOf(body));
            default -> throw notEditable();
        }
        if (edited.containsProperty(STOMP_LENGTH)) {
            edited.putStringProperty(STOMP_LENGTH, Integer.toString(bytesOf(body).length));
        }
        return edited;
    }

    /** The footer is dropped, because it may vouch for the former body. */
    private static Message amqpWith(AMQPMessage original, MessageBody body) {
        var sections = BodySections.of(original);
        Section section = switch (sections.isEmpty() ? new AmqpValue(null) : sections.getFirst()) {
            case Data _ -> new Data(new Binary(bytesOf(body)));
            case AmqpValue old when old.getValue() instanceof Binary -> new AmqpValue(new Binary(bytesOf(body)));
            case AmqpValue old
            when old.getValue() == null || old.getValue() instanceof String -> new AmqpValue(textOf(body));
            default -> throw notEditable();
        };
        original.containsProperty(""); // Decodes the application properties.
        var annotations = AMQPMessageBrokerAccessor.getDecodedMessageAnnotations(original);
        var properties = AMQPMessageBrokerAccessor.getDecodedApplicationProperties(original);
        var edited = AMQPStandardMessage.createMessage(
                original.getMessageID(),
                0,
                original.getReplyTo(),
                AMQPMessageBrokerAccessor.getCurrentHeader(original),
                AMQPMessageBrokerAccessor.getCurrentProperties(original),
                null,
                annotations == null ? null : annotations.getValue(),
                properties == null ? null : properties.getValue(),
                null,
                section);
        edited.setExtraProperties(original.getExtraProperties());
        edited.reloadExpiration(original.getExpiration());
        return edited.setAddress(original.getAddressSimpleString());
    }

    private static byte[] bytesOf(MessageBody body) {
        return body.isBase64()
                ? Base64.getDecoder().decode(body.text())
                : body.text().getBytes(StandardCharsets.UTF_8);
    }

    private static String textOf(MessageBody body) {
        if (body.isBase64()) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "bodyEncoding", "base64", "text, because the message is a text message");
        }
        return body.text();
    }

    private static CmqException notEditable() {
        return CmqError.PARAMETERS_ERROR.because(
                "type of the body to replace", "map, stream or object", "text or bytes");
    }
}
