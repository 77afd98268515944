/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.PoolArenaMetric;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.Map;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.junit.jupiter.api.Test;

class BodySectionsTest {
    private static final int READS = 2_000;

    @Test
    void readingBodyDoesNotLeakPooledBuffers() {
        var bytes = new Binary(new byte[1000]);
        var message = AMQPStandardMessage.createMessage(
                1,
                0,
                null,
                null,
                null,
                Map.of(Symbol.valueOf("x-opt-via"), "a router"),
                null,
                null,
                null,
                new Data(bytes));
        var before = buffersInUse();

        for (int i = 0; i < READS; i++) {
            assertThat(BodySections.of(message))
                    .singleElement()
                    .isInstanceOfSatisfying(
                            Data.class, data -> assertThat(data.getValue()).isEqualTo(bytes));
        }

        assertThat(buffersInUse() - before).isLessThan(READS / 2);
    }

    private static long buffersInUse() {
        return PooledByteBufAllocator.DEFAULT.metric().heapArenas().stream()
                .mapToLong(PoolArenaMetric::numActiveAllocations)
                .sum();
    }
}
