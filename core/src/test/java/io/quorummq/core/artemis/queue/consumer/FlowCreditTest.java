/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionConsumerFlowCreditMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionCreateConsumerMessage;
import org.junit.jupiter.api.Test;

/** Tests the flow credit requests that a consumer sends while its queue does not exist. */
final class FlowCreditTest {
    @Test
    void repeatedCreditRequestsDoNotAccumulate() {
        var created = new SessionCreateConsumerMessage(1, SimpleString.of("orders"), null, 0, false, false);
        var sent = new ArrayList<Packet>(List.of(created));
        for (var i = 0; i < 1000; i++) {
            SuspendedConsumers.add(new SessionConsumerFlowCreditMessage(1, 1), sent);
            SuspendedConsumers.add(new SessionConsumerFlowCreditMessage(1, 0), sent);
        }
        assertThat(sent).hasSize(2).startsWith(created);
    }
}
