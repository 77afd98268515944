/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ManagementClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.Message;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that clients do not notice when a paged message is evicted from memory. */
final class EvictableMessageTest {
    @Test
    void changedPrioritySurvivesEviction(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.paging(home);
                var clients = new ProtocolTestClients(engine)) {
            for (var protocol : Protocol.values()) {
                var name = protocol.name();
                engine.create(name, QueueAttributes.DEFAULT);
                engine.gate(name).getPagingStore().startPaging();
                clients.send(protocol, name, "text");
                await().until(() ->
                        new ManagementClient(clients, "queue." + name).number("changeMessagesPriority", "", 8) == 1);
                var ref = (PagedReference) await().until(engine.gate(name)::peekFirstMessage, Objects::nonNull);

                engine.pagingMemory().cache().evict((EvictableMessage) ref.getPagedMessage());

                assertThat(clients.receiveJms(Protocol.CORE, name, Message.class)
                                .getJMSPriority())
                        .as("%s", protocol)
                        .isEqualTo(8);
            }
        }
    }

    @Test
    void changedPriorityInALastValueQueueSurvivesEviction(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.paging(home);
                var clients = new ProtocolTestClients(engine)) {
            var queue = engine.server()
                    .createQueue(QueueConfiguration.of("prices")
                            .setRoutingType(RoutingType.ANYCAST)
                            .setLastValue(true));
            queue.pause(); // The message stays on its page.
            queue.getPagingStore().startPaging();
            clients.send(Protocol.CORE, "prices", "text");
            await().until(() -> queue.changeReferencesPriority(null, (byte) 8) == 1);

            try (var pages = queue.getPageSubscription().iterator(true)) {
                engine.pagingMemory().cache().evict((EvictableMessage)
                        pages.next().getPagedMessage());
            }
            queue.resume();

            assertThat(clients.receiveJms(Protocol.CORE, "prices", Message.class)
                            .getJMSPriority())
                    .isEqualTo(8);
        }
    }
}
