/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.testing.FuzzTarget;
import java.util.List;

/** A PROXY header is decoded or rejected, and never exhausts the stack or the heap. */
final class ProxyHeaderFuzzTest extends FuzzTarget {
    private static final String VERSION_2 = "\r\n\r\n\0\r\nQUIT\n";

    private final ThrottledLog log = new ThrottledLog(() -> 0);

    @Override
    protected List<String> examples() {
        return List.of(
                "PROXY TCP4 192.0.2.1 192.0.2.2 1000 5672\r\nAMQP",
                "PROXY UNKNOWN\r\n",
                VERSION_2 + "\40\0\0\0",
                VERSION_2 + "\41\21\0\30\300\0\2\1\300\0\2\2\3\350\26\50\40\0\11\1\0\0\0\0\42\0\1xAMQP");
    }

    @Override
    protected void check(byte[] input) {
        var channel = new EmbeddedChannel(new ProxyHeaderDetector(true, "fuzzed", log, () -> {}));
        try {
            channel.writeInbound(Unpooled.wrappedBuffer(input));
        } catch (DecoderException rejected) {
            assertThat(CauseChain.of(rejected)).noneMatch(Error.class::isInstance);
        } finally {
            channel.releaseInbound();
        }
    }
}
