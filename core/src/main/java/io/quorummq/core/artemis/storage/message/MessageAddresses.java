/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.message;

import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.reader.MessageUtil;

/** Changes the names of queues and topics that a message has in its fields, for a message that enters another tenant. */
public final class MessageAddresses {
    private static final Pattern REPLY_ADDRESS = Pattern.compile("(queue://|topic://|)(.*)", Pattern.DOTALL);

    private MessageAddresses() {}

    /** The caller must encode the message again. */
    public static void rename(Message message, UnaryOperator<String> names) {
        var stored = message instanceof AMQPMessage
                ? message.getReplyTo()
                : message.getObjectProperty(MessageUtil.REPLYTO_HEADER_NAME);
        var reply = REPLY_ADDRESS.matcher(Objects.toString(stored, ""));
        if (stored != null && reply.matches() && !reply.group().matches("temp-(queue|topic)://.*")) {
            message.setReplyTo(SimpleString.of(reply.group(1) + names.apply(reply.group(2))));
        }
        var topic = SourceTopic.of(message);
        if (topic != null) {
            SourceTopic.note(message, SimpleString.of(names.apply(topic)));
        }
        DeadLetterHistory.rename(message, names);
    }
}
