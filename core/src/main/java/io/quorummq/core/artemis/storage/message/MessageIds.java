/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import io.quorummq.core.artemis.message.convert.InternalProperties;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQPropertyConversionException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;

/** Reads and records the numbers by which users know a stored message, and the user who may cancel a delayed one. */
public final class MessageIds {
    private static final SimpleString ORIGIN = SimpleString.of(InternalProperties.PREFIX + "ORIGIN");
    private static final SimpleString SENDER = SimpleString.of(InternalProperties.PREFIX + "SENDER");

    private static final byte[] NONE = {};

    private MessageIds() {}

    /** Returns the ID of a message in a queue or a delay bucket. */
    public static long shown(Message message) {
        var ticket = DelayTicket.of(message);
        return ticket.isPresent()
                ? ticket.get().shownId()
                : MessageMapper.visibleId(message, message.getMessageID()).value();
    }

    /** Returns the ID of the first message from which this one was copied, or else its own, which is given. */
    public static long origin(Message message, long shown) {
        var noted = bytes(message, ORIGIN);
        return noted.length == Long.BYTES ? ByteBuffer.wrap(noted).getLong() : shown;
    }

    public static void noteOrigin(Message original, Message copy) {
        var origin = origin(original, shown(original));
        copy.putExtraBytesProperty(
                ORIGIN, ByteBuffer.allocate(Long.BYTES).putLong(origin).array());
    }

    /** Makes a message that a client or another broker sends on a new one. Its former origin may be the ID of another message here. */
    public static void forgetOrigin(Message message) {
        if (bytes(message, ORIGIN).length > 0) {
            message.removeExtraBytesProperty(ORIGIN);
        }
        if (bytes(message, FrontMark.PROPERTY).length > 0) {
            message.removeExtraBytesProperty(FrontMark.PROPERTY);
        }
    }

    /** Returns the user who has sent a delayed message, or an empty string. */
    public static String sender(Message message) {
        return new String(bytes(message, SENDER), StandardCharsets.UTF_8);
    }

    public static void noteSender(Message message, String user) {
        message.putExtraBytesProperty(SENDER, user.getBytes(StandardCharsets.UTF_8));
    }

    static byte[] bytes(Message message, SimpleString property) {
        try {
            return Objects.requireNonNullElse(message.getExtraBytesProperty(property), NONE);
        } catch (ActiveMQPropertyConversionException notOurs) {
            return NONE;
        }
    }

    /** Removes the numbers and the sender, which mean nothing in another cluster. */
    public static void removeAll(Message message) {
        Stream.of(ORIGIN, SENDER, FrontMark.PROPERTY, MessageMapper.MESSAGE_ID)
                .forEach(message::removeExtraBytesProperty);
        DelayTicket.detachFrom(message);
    }
}
