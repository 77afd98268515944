/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.BindException;
import org.junit.jupiter.api.Test;

/** Tests searching the causes of an exception. */
final class CauseChainTest {
    private final BindException inner = new BindException();
    private final IOException middle = new IOException(inner);
    private final IllegalStateException outer = new IllegalStateException(middle);

    @Test
    void findsOutermostExceptionOfType() {
        assertThat(CauseChain.find(outer, IllegalStateException.class)).containsSame(outer);
        assertThat(CauseChain.find(outer, IOException.class)).containsSame(middle);
        assertThat(CauseChain.contains(outer, Error.class)).isFalse();
        assertThat(CauseChain.contains(null, Throwable.class)).isFalse();
    }

    @Test
    void endsWhenCausesFormCycle() {
        inner.initCause(outer);

        assertThat(CauseChain.of(outer)).containsExactly(outer, middle, inner);
        assertThat(CauseChain.root(outer)).isSameAs(inner);
    }
}
