/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.CmqException;
import io.quorummq.testing.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.List;

/** A frame of CMQ's TCP protocol becomes parameters or a CMQ error. */
final class TcpFrameFuzzTest extends FuzzTarget {
    @Override
    protected List<String> examples() {
        return List.of(
                "\20\375\7\302\14\13\12\1q\22\2hi\30\1\40\1",
                "\20\202\10\372\14\7\12\1q\20\1\20\2",
                "\11\0\0\0\0\0\0\0\0");
    }

    @Override
    protected void check(byte[] input) {
        try {
            var frame = new ProtoReader(ByteBuffer.wrap(input));
            assertThat(TcpCommand.of(frame.number(2)).parameters(frame)).hasSizeLessThan(input.length + 4);
        } catch (CmqException rejected) {
            assertThat(rejected.message()).hasSizeLessThan(1_000);
        }
    }
}
