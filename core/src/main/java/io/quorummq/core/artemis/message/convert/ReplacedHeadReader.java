/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.nio.ByteBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.message.LargeBodyReader;

/**
 * Reads the file of a large AMQP message with other bytes before its body. The body keeps its position, so the head can
 * begin at a negative one.
 */
final class ReplacedHeadReader implements LargeBodyReader {
    private final LargeBodyReader file;
    private final byte[] head;
    private final int bodyStart;
    private long position;

    ReplacedHeadReader(LargeBodyReader file, byte[] head, int bodyStart) {
        this.file = file;
        this.head = head;
        this.bodyStart = bodyStart;
    }

    @Override
    public void open() throws ActiveMQException {
        file.open();
    }

    @Override
    public void position(long position) {
        this.position = position;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public int readInto(ByteBuffer target) throws ActiveMQException {
        int count;
        if (position < bodyStart) {
            var left = (int) (bodyStart - position);
            count = Math.min(left, target.remaining());
            target.put(head, head.length - left, count).flip();
        } else {
            file.position(position);
            count = file.readInto(target);
        }
        position += Math.max(0, count);
        return count;
    }

    @Override
    public long getSize() throws ActiveMQException {
        return file.getSize();
    }

    @Override
    public void close() throws ActiveMQException {
        file.close();
    }
}
