/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.message.convert.CoreValueConverter;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import io.quorummq.core.artemis.storage.message.MessageBody;
import io.quorummq.core.artemis.storage.message.MessageEditor;
import io.quorummq.core.artemis.storage.message.MessageIds;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.artemis.storage.message.MessageMetadataReader;
import io.quorummq.core.management.BrowsedMessage;
import io.quorummq.core.management.BrowsedMessage.Body;
import io.quorummq.core.management.MessageState;
import io.quorummq.core.message.MessageId;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.jspecify.annotations.Nullable;

/**
 * Renders the headers, properties and body of a message of any protocol as length-limited strings, for an operator who
 * browses a queue.
 */
final class MessageView {
    private static final int PROPERTIES_MAX = 100;
    private static final int TEXT_LENGTH_MAX = 500;

    private static final int BASE64_GROUP = 4;

    private MessageView() {}

    /** Returns the view with the given number of characters of the body. This may read a file. */
    static BrowsedMessage of(FoundMessage found, int bodyLength) {
        return of(found.message(), found.state(), found.attempts(), found.dueMillis(), bodyLength);
    }

    /** Returns the view of a message that is in no queue yet. */
    static BrowsedMessage of(Message message, int bodyLength) {
        return of(message, MessageState.VISIBLE, 0, 0, bodyLength);
    }

    private static BrowsedMessage of(
            Message message, MessageState state, int attempts, long dueMillis, int bodyLength) {
        var id = MessageIds.shown(message);
        return new BrowsedMessage(
                new MessageId(id),
                new MessageId(MessageIds.origin(message, id)),
                state,
                dueMillis,
                text(MessageMapper.sentId(message)),
                MessageMapper.enqueuedMillis(message),
                attempts,
                message.getWholeMessageSize(),
                headers(message, state == MessageState.LEASED ? 0 : dueMillis),
                properties(message),
                MessageMetadataReader.read(message),
                body(message, bodyLength),
                MessageMapper.deadLetter(message),
                DeadLetterHistory.of(message));
    }

    private static Map<String, String> headers(Message message, long dueMillis) {
        var headers = new LinkedHashMap<String, String>();
        headers.put("storedAs", message.getProtocolName());
        headers.put("durable", text(message.isDurable()));
        headers.put("priority", text(message.getPriority()));
        headers.put("timestamp", time(message.getTimestamp()));
        headers.put("expiration", time(message.getExpiration()));
        headers.put("deliveryTime", time(Math.max(dueMillis, MessageMapper.dueMillis(message))));
        headers.put("correlationId", text(message.getCorrelationID()));
        var replyTo = message instanceof AMQPMessage
                ? message.getReplyTo()
                : message.getObjectProperty(MessageUtil.REPLYTO_HEADER_NAME);
        headers.put("replyTo", text(replyTo));
        headers.put("groupId", text(MessageMetadataReader.groupId(message)));
        if (message instanceof AMQPMessage amqp && amqp.getProperties() != null) {
            headers.put("subject", text(amqp.getProperties().getSubject()));
            headers.put("contentType", text(amqp.getProperties().getContentType()));
        }
        headers.put("editedBy", text(MessageEditor.editorOf(message)));
        headers.values().removeIf(String::isEmpty);
        return headers;
    }

    /** Returns the application properties and the duplicate id. */
    private static Map<String, String> properties(Message message) {
        var properties = new TreeMap<String, String>();
        try {
            message.getPropertyNames().stream()
                    .filter(name -> name.equals(Message.HDR_DUPLICATE_DETECTION_ID)
                            || !name.toString().matches("_?_(AMQ|HDR)_.*"))
                    .sorted()
                    .limit(PROPERTIES_MAX)
                    .forEach(name -> properties.put(text(name), text(valueOf(message, name))));
        } catch (RuntimeException e) {
            properties.put("(unreadable)", text(e));
        }
        return properties;
    }

    private static @Nullable Object valueOf(Message message, SimpleString name) {
        var value = message.getObjectProperty(name);
        return value instanceof SimpleString ? value : CoreValueConverter.of(value);
    }

    private static Body body(Message message, int length) {
        if (length == 0 || ConversionSizeLimit.of(message) > MessageBody.DECODED_BYTES_MAX) {
            return new Body("", false, true);
        }
        var body = MessageBody.of(message);
        var shown = Math.min(body.text().length(), body.isBase64() ? length - length % BASE64_GROUP : length);
        return new Body(
                body.text().substring(0, shown),
                body.isBase64(),
                shown < body.text().length());
    }

    private static String time(long millis) {
        return millis <= 0 ? "" : Instant.ofEpochMilli(millis).toString();
    }

    private static String text(@Nullable Object value) {
        var text = value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : Objects.toString(value, "");
        return text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX) + "…";
    }
}
