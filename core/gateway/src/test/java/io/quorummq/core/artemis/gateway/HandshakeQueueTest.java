/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HandshakeQueueTest {
    @Test
    void handshakeStartsWhenARunningOneHasFinishedUnlessItWasCanceled() {
        var started = new ArrayList<Integer>();
        var handshakes = IntStream.range(0, 5)
                .<Runnable>mapToObj(number -> () -> started.add(number))
                .toList();
        var queue = new HandshakeQueue(2);

        handshakes.forEach(queue::submit);
        queue.finish(handshakes.get(2));
        assertThat(started).containsExactly(0, 1);

        queue.finish(handshakes.get(1));
        queue.finish(handshakes.get(1));
        assertThat(started).containsExactly(0, 1, 3);

        queue.finish(handshakes.get(0));
        assertThat(started).containsExactly(0, 1, 3, 4);
    }
}
