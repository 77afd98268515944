/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.management.BodyPart.Encoding;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;

/** Writes the text or the bytes in the body of a large message, without loading it as a whole. */
public final class BodyContent {
    private BodyContent() {}

    /** Returns what it has written. The result is empty for a map, a stream, and a body that is small or malformed. */
    public static Optional<Encoding> write(Message message, OutputStream out) throws IOException {
        if (message instanceof AMQPMessage amqp) {
            return LargeAmqpBody.writeContent(amqp, out);
        }
        // STOMP's format has text in UTF-8.
        var body = LargeCoreBody.of(message.toCore(), WireFormat.STOMP).orElse(null);
        if (body == null || body.hasValues()) {
            return Optional.empty();
        }
        body.writeContent(out);
        return Optional.of(
                switch (body.type()) {
                    case Message.TEXT_TYPE -> Encoding.TEXT;
                    case Message.OBJECT_TYPE -> Encoding.OTHER;
                    default -> Encoding.BASE64;
                });
    }
}
