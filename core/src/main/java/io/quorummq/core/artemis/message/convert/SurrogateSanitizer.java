/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.decode.CoreEncodingValidator;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.protocol.amqp.converter.coreWrapper.ConversionException;
import org.apache.activemq.artemis.protocol.amqp.converter.coreWrapper.CoreStreamMessageWrapper;
import org.apache.activemq.artemis.reader.MapMessageUtil;
import org.apache.activemq.artemis.reader.StreamMessageUtil;
import org.apache.activemq.artemis.reader.TextMessageUtil;
import org.apache.activemq.artemis.utils.collections.TypedProperties;
import org.jspecify.annotations.Nullable;

/**
 * Replaces unpaired surrogates in core messages with the Unicode replacement character. Core messages store strings as
 * Java does, so they can contain unpaired surrogates, for example when a text was truncated in the middle of an emoji.
 * UTF-8 cannot encode these.
 */
final class SurrogateSanitizer {
    private static final char REPLACEMENT = '\ufffd';
    private static final int INITIAL_BYTES = 1024;

    private SurrogateSanitizer() {}

    /** Returns the text with unpaired surrogates replaced, or the same instance if it has none. */
    static String of(String text) {
        var broken = nextUnpairedSurrogate(text, 0);
        if (broken < 0) {
            return text;
        }
        var whole = new StringBuilder(text);
        for (; broken >= 0; broken = nextUnpairedSurrogate(text, broken + 1)) {
            whole.setCharAt(broken, REPLACEMENT);
        }
        return whole.toString();
    }

    private static int nextUnpairedSurrogate(CharSequence text, int from) {
        for (var i = from; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                if (i + 1 == text.length() || !Character.isSurrogatePair(text.charAt(i), text.charAt(i + 1))) {
                    return i;
                }
                i++;
            }
        }
        return -1;
    }

    /**
     * Returns a message without unpaired surrogates in its body and properties, or the same instance if it has none.
     */
    static ICoreMessage of(ICoreMessage message) throws ConversionException {
        return isWellFormed(message) ? message : repaired(message);
    }

    /**
     * Checks the message without copying it. Also returns false for message types whose values cannot be inspected
     * without a copy.
     */
    private static boolean isWellFormed(ICoreMessage message) {
        if (message.isLargeMessage()
                || message.getType() == Message.MAP_TYPE
                || message.getType() == Message.STREAM_TYPE) {
            return false;
        }
        for (var name : message.getPropertyNames()) {
            if (hasUnpairedSurrogate(name) || hasUnpairedSurrogate(message.getObjectProperty(name))) {
                return false;
            }
        }
        if (!isOneText(message)) {
            return true;
        }
        var body = message.getDataBuffer();
        return !body.readable() || !hasUnpairedSurrogate(body.readNullableSimpleString());
    }

    /** The AMQP converter also reads a body without a type as text. */
    private static boolean isOneText(ICoreMessage message) {
        return message.getType() == Message.TEXT_TYPE || message.getType() == Message.DEFAULT_TYPE;
    }

    private static ICoreMessage repaired(ICoreMessage message) throws ConversionException {
        var copy = new CoreMessage(message.getMessageID(), INITIAL_BYTES);
        copy.moveHeadersAndProperties(message);
        var isRepaired = repair(copy);
        var isText =
                isOneText(message) || message.getType() == Message.MAP_TYPE || message.getType() == Message.STREAM_TYPE;
        if (!isRepaired && !isText) {
            return message;
        }
        var body = message.getDataBuffer();
        CoreEncodingValidator.checkBody(message.getType(), body);
        isRepaired |= copyBody(body, copy);
        // Return the copy of a large message in any case, so that its body file is not read twice.
        return isRepaired || message.isLargeMessage() ? copy : message;
    }

    private static boolean repair(Message copy) {
        var isRepaired = false;
        for (var name : copy.getPropertyNames()) {
            var value = copy.getObjectProperty(name);
            if (hasUnpairedSurrogate(name) || hasUnpairedSurrogate(value)) {
                copy.removeProperty(name);
                copy.putObjectProperty(SimpleString.of(of(name.toString())), sanitizeValue(value));
                isRepaired = true;
            }
        }
        return isRepaired;
    }

    /** Copies the body and returns whether any string in it had to be repaired. */
    private static boolean copyBody(ActiveMQBuffer body, CoreMessage copy) throws ConversionException {
        var target = copy.getBodyBuffer();
        return switch (copy.getType()) {
            case Message.TEXT_TYPE, Message.DEFAULT_TYPE -> {
                var text = body.readable() ? body.readNullableSimpleString() : null;
                TextMessageUtil.writeBodyText(target, text == null ? null : SimpleString.of(of(text.toString())));
                yield hasUnpairedSurrogate(text);
            }
            case Message.MAP_TYPE -> {
                var isRepaired = false;
                var values = new TypedProperties();
                for (var item : MapMessageUtil.readBodyMap(body).getMap().entrySet()) {
                    isRepaired |= hasUnpairedSurrogate(item.getKey()) || hasUnpairedSurrogate(item.getValue());
                    TypedProperties.setObjectProperty(
                            SimpleString.of(of(item.getKey())), sanitizeValue(item.getValue()), values);
                }
                MapMessageUtil.writeBodyMap(target, values);
                yield isRepaired;
            }
            case Message.STREAM_TYPE -> {
                var isRepaired = false;
                var stream = new CoreStreamMessageWrapper(copy);
                while (body.readable()) {
                    var value = StreamMessageUtil.streamReadObject(body);
                    isRepaired |= hasUnpairedSurrogate(value);
                    stream.writeObject(sanitizeValue(value));
                }
                yield isRepaired;
            }
            default -> {
                target.writeBytes(body, body.readableBytes());
                yield false;
            }
        };
    }

    private static boolean hasUnpairedSurrogate(@Nullable Object value) {
        return value instanceof CharSequence text && nextUnpairedSurrogate(text, 0) >= 0;
    }

    private static @Nullable Object sanitizeValue(@Nullable Object value) {
        return value instanceof CharSequence text ? of(text.toString()) : value;
    }
}
