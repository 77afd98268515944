/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorummq.core.memory.SocketMemory;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.junit.jupiter.api.Test;

/** Tests how the bytes of one connection are counted. */
final class ConnectionOutputTest {
    @Test
    void deliveryDuringACheckIsSubtractedOnce() {
        var fullSocket = new EmbeddedChannel() {
            @Override
            protected void doWrite(ChannelOutboundBuffer unsent) {}
        };
        // A check reads the clock when it finds the socket full.
        var duringCheck = new ArrayDeque<Runnable>();
        var memory = new SocketMemory("test", 1 << 20, () -> {
            if (!duringCheck.isEmpty()) {
                duringCheck.remove().run();
            }
            return 0;
        });
        var transport = new NettyConnection(Map.of(), fullSocket, null, false, false);
        var connection = (RemotingConnection) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RemotingConnection.class},
                (proxy, method, arguments) -> transport);
        var output = Objects.requireNonNull(ConnectionOutput.install(connection, memory));
        duringCheck.add(() -> output.onQueued(1_000));

        output.onQueued(200_000);
        var unused = fullSocket.writeAndFlush(Unpooled.wrappedBuffer(new byte[200_000]));
        fullSocket.runPendingTasks();

        assertThat(duringCheck).isEmpty();
        assertThat(memory.bytes()).isBetween(200_000L, 202_000L);
    }
}
