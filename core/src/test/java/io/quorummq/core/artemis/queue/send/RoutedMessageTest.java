/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a message is not accessed after routing, when another thread may be writing it to a page. */
final class RoutedMessageTest {
    /** The lookup moves the position of an AMQP message's buffer, so the page would receive shifted bytes. */
    @Test
    void transactedMessageIsNotSearchedForDuplicateIdAfterRouting(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.paging(home)) {
            var server = engine.server();
            var searches = new AtomicInteger();
            var message = new CoreMessage(1, 100) {
                @Override
                public Object getDuplicateProperty() {
                    searches.incrementAndGet();
                    return super.getDuplicateProperty();
                }
            };
            message.setAddress("orders");
            var tx = new TransactionImpl(server.getStorageManager());
            engine.repeatedSends().beforeStore(message, new RoutingContextImpl(tx));
            searches.set(0);

            engine.repeatedSends().afterSend(null, tx, message, RoutingStatus.OK);

            assertThat(searches).hasValue(0);
        }
    }
}
