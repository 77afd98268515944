/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.BareSections;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQPropertyConversionException;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@code JMS_AMQP_} properties that no longer fit their message. Artemis describes a converted AMQP message with
 * them, and trusts them when it converts it back. In between, a client may have turned them into text, or copied them to a
 * message with another body or destination.
 */
final class StaleAmqpProperties {
    private static final SimpleString PREFIX = SimpleString.of(AMQPMessageSupport.JMS_AMQP_PREFIX);
    private static final String ANNOTATION = AMQPMessageSupport.JMS_AMQP_MESSAGE_ANNOTATION_PREFIX + "x-opt-";
    private static final String SERIALIZED = AMQPMessageSupport.SERIALIZED_JAVA_OBJECT_CONTENT_TYPE.toString();
    private static final List<String> ENCODED = List.of(
            AMQPMessageSupport.JMS_AMQP_ENCODED_DELIVERY_ANNOTATION_PREFIX,
            AMQPMessageSupport.JMS_AMQP_ENCODED_MESSAGE_ANNOTATION_PREFIX,
            AMQPMessageSupport.JMS_AMQP_ENCODED_FOOTER_PREFIX);

    private StaleAmqpProperties() {}

    /**
     * Returns the content itself, or a copy without such properties.
     *
     * @param content the stored message, or a copy of it that may lack the body
     */
    @SuppressWarnings("ReferenceEquality")
    static ICoreMessage removeFrom(ICoreMessage content, ICoreMessage stored) {
        var shown = content;
        for (var name : content.getPropertyNames()) {
            if (name.startsWith(PREFIX) && isStale(name.toString(), content.getObjectProperty(name), stored)) {
                shown = shown == stored ? CoreMessageCopier.of(stored) : shown;
                shown.removeProperty(name);
            }
        }
        return shown;
    }

    private static boolean isStale(String name, @Nullable Object value, ICoreMessage message) {
        return switch (name) {
            case AMQPMessageSupport.JMS_AMQP_ORIGINAL_ENCODING -> asksForNoBody(message) && hasBody(message);
            case AMQPMessageSupport.JMS_AMQP_CONTENT_TYPE ->
                message.getType() == Message.OBJECT_TYPE && !SERIALIZED.equals(String.valueOf(value));
            case ANNOTATION + "jms-msg-type" -> !(value instanceof Byte type && isLostInCore(type, message));
            // Artemis derives these from the addresses.
            case ANNOTATION + "jms-dest", ANNOTATION + "jms-reply-to" -> true;
            case ANNOTATION + "routing-type", ANNOTATION + "delivery-time", ANNOTATION + "ingress-time" ->
                !(value instanceof Number);
            default ->
                ENCODED.stream().anyMatch(name::startsWith) && !(value instanceof byte[] bytes && canRestore(bytes));
        };
    }

    private static boolean canRestore(byte[] encoded) {
        try {
            return BareSections.rewritten(ByteBuffer.wrap(encoded)).hasRemaining();
        } catch (RuntimeException unsupported) {
            return false;
        }
    }

    /** Returns whether only the annotation can tell the JMS type: that of a message without a body, or of an object in AMQP types. */
    private static boolean isLostInCore(byte type, ICoreMessage message) {
        return type == AMQPMessageSupport.JMS_OBJECT_MESSAGE
                ? !SERIALIZED.equals(ContentTypes.of(message))
                : asksForNoBody(message) && !hasBody(message);
    }

    private static boolean asksForNoBody(ICoreMessage message) {
        try {
            return message.containsProperty(AMQPMessageSupport.JMS_AMQP_ORIGINAL_ENCODING)
                    && message.getShortProperty(AMQPMessageSupport.JMS_AMQP_ORIGINAL_ENCODING)
                            == AMQPMessageSupport.AMQP_NULL;
        } catch (NumberFormatException | ActiveMQPropertyConversionException ignoredByArtemis) {
            return false;
        }
    }

    /** A text of null takes one byte. */
    private static boolean hasBody(ICoreMessage message) {
        return StoredBody.length(message) > (message.getType() == Message.TEXT_TYPE ? 1 : 0);
    }
}
