/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.utils.DataConstants;

/** Reads the body of a text message as a stream, so that a large or compressed one is never loaded as a whole. */
public final class StoredText {
    private StoredText() {}

    /** Opens the text, which is empty if the message has another kind of body. */
    public static Reader open(Message message) throws IOException {
        if (message instanceof ICoreMessage core && core.getType() != Message.TEXT_TYPE) {
            return Reader.nullReader();
        }
        var in = openBytes(message);
        try {
            if (message instanceof AMQPMessage amqp) {
                return new InputStreamReader(new Prefix(in, LargeAmqpBody.skipToText(amqp, in)), UTF_8.newDecoder());
            }
            var bytes = in.readByte() == DataConstants.NULL ? 0 : in.readInt();
            return new InputStreamReader(new Prefix(in, bytes), UTF_16LE.newDecoder());
        } catch (IOException | RuntimeException | StackOverflowError e) {
            in.close();
            throw e;
        }
    }

    private static DataInputStream openBytes(Message message) throws IOException {
        return message instanceof AMQPMessage amqp && !amqp.isLargeMessage()
                ? new DataInputStream(new ByteArrayInputStream(BodySections.encoded(amqp)))
                : StoredBody.open(message);
    }

    /** The first bytes of a stream, for a reader that reads only arrays. */
    private static final class Prefix extends FilterInputStream {
        private long left;

        Prefix(InputStream in, long bytes) {
            super(in);
            this.left = bytes;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            var count = left <= 0 ? -1 : in.read(bytes, offset, (int) Math.min(length, left));
            left -= Math.max(count, 0);
            return count;
        }
    }
}
