/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.qpid.proton.codec.ReadableBuffer;

/**
 * Gives a marked string of an AMQP message an unknown type code just before it is stored, so that the checksums are right.
 * The leader keeps what it has decoded, and the next one fails like a version whose decoder has a fault.
 */
public final class DamagingPlugin implements ActiveMQServerPlugin {
    public static final String MARKER = "DAMAGE!";

    /** The damaged bytes of each message that is not large, by its ID. */
    static final Map<String, byte[]> STORED = new ConcurrentHashMap<>();

    private static final int UNKNOWN_TYPE_CODE = 1;

    @Override
    public void beforeMessageRoute(Message message, RoutingContext context, boolean direct, boolean rejectDuplicates) {
        if (message instanceof AMQPLargeMessage large) {
            // This is the record's copy of the sections. The file stays intact, so a retry succeeds.
            damage(large.getSavedEncodeBuffer());
            large.releaseEncodedBuffer();
        } else if (message instanceof AMQPStandardMessage standard) {
            var encoding = encodingOf(standard);
            damage(encoding);
            STORED.put(Long.toString(message.getMessageID()), ByteBufUtil.getBytes(encoding));
        }
    }

    private static ByteBuf encodingOf(AMQPStandardMessage message) {
        try {
            var getter = AMQPStandardMessage.class.getDeclaredMethod("getData");
            getter.setAccessible(true);
            var data = (ReadableBuffer) getter.invoke(message);
            return Unpooled.wrappedBuffer(data.array(), data.arrayOffset(), data.limit());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void damage(ByteBuf encoding) {
        var marker = ByteBufUtil.indexOf(Unpooled.wrappedBuffer(MARKER.getBytes(US_ASCII)), encoding);
        if (marker >= 0) {
            encoding.setByte(marker - 2, UNKNOWN_TYPE_CODE);
        }
    }
}
