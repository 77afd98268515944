/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MessageHookDispatcherTest {
    @TempDir
    Path home;

    @Test
    void deprecatedHookOfLatePluginIsCalledUntilUnregistered() throws Exception {
        var routed = new AtomicInteger();
        var plugin = new ActiveMQServerMessagePlugin() {
            @Override
            @SuppressWarnings({"deprecation", "removal"})
            public void beforeSend(Transaction tx, Message message, boolean direct, boolean noAutoCreateQueue) {
                routed.incrementAndGet();
                throw new IllegalStateException("a plugin's bug refuses nothing");
            }
        };
        try (var engine = TestEngine.inMemory(home);
                var connection = engine.core()) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue("orders"));
            producer.send(session.createTextMessage("before"));

            engine.engine().server().registerBrokerPlugin(plugin);
            producer.send(session.createTextMessage("seen"));
            engine.engine().server().unRegisterBrokerPlugin(plugin);
            producer.send(session.createTextMessage("after"));

            assertThat(routed).hasValue(1);
            assertThat(engine.take("orders", 3)).containsExactly("before", "seen", "after");
        }
    }
}
