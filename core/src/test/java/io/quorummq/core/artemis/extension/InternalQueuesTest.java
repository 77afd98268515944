/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.api.Test;

final class InternalQueuesTest {
    private static final SimpleString STORED = SimpleString.of("quorummq.delay.minute.1");

    @Test
    void queuesOfEarlierVersionsAreFoundByTheirNames() {
        assertThat(InternalQueues.of(STORED)).contains(InternalQueues.DELAY);
        assertThat(InternalQueues.DELAY.id(STORED)).contains("minute.1");
        assertThat(InternalQueues.DELAY.name("minute.1").toString()).isEqualTo(STORED.toString());
    }

    @Test
    void clientQueueIsNotInternal() {
        assertThat(InternalQueues.of(SimpleString.of("orders"))).isEmpty();
        assertThat(InternalQueues.of(SimpleString.of("quorummq.orders"))).isEmpty();
    }
}
