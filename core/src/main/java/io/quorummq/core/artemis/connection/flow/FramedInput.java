/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.quorummq.core.artemis.extension.ArtemisFields;
import org.apache.activemq.artemis.spi.core.protocol.AbstractRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * The base class for flow control of incoming data in protocols whose frames a Netty decoder assembles in direct
 * memory, with no useful limit on their size.
 */
public abstract class FramedInput implements ProtocolInput {
    private long bytesSinceLastFrame;

    /**
     * Installs a handler after the frame decoder, which is the last decoder in the pipeline, to detect complete frames.
     */
    protected FramedInput(ChannelPipeline pipeline) {
        var decoder = "";
        for (var handler : pipeline) {
            if (handler.getValue() instanceof ByteToMessageDecoder) {
                decoder = handler.getKey();
            }
        }
        pipeline.addAfter(decoder, null, new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object frame) {
                bytesSinceLastFrame = 0;
                context.fireChannelRead(frame);
            }
        });
    }

    @Override
    public void received(int bytes) {
        bytesSinceLastFrame += bytes;
    }

    @Override
    public final long partialBytes() {
        return bytesSinceLastFrame;
    }

    /** Makes Artemis' next check of the time to live count the connection as active. */
    public static void markDataReceived(RemotingConnection connection) {
        ArtemisFields.CONNECTION_DATA_RECEIVED.setVolatile((AbstractRemotingConnection) connection, true);
    }
}
