/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.thread.CauseChain;
import io.quorummq.testing.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import org.apache.activemq.util.MarshallingSupport;

/** What the validator accepts must not make the real decoder exhaust the stack or the heap. */
final class OpenWireEncodingFuzzTest extends FuzzTarget {
    @Override
    protected List<String> examples() {
        return List.of("\0\0\0\1\0\1k\13\0\0\0\1\0\1l\14\0\0\0\1\15\0\0\0\1x");
    }

    @Override
    protected void check(byte[] input) {
        try {
            OpenWireEncodingValidator.checkProperties(input, 0, input.length);
            MarshallingSupport.unmarshalPrimitiveMap(new DataInputStream(new ByteArrayInputStream(input)));
        } catch (RuntimeException | IOException rejected) {
            assertThat(CauseChain.of(rejected)).noneMatch(Error.class::isInstance);
        }
    }
}
