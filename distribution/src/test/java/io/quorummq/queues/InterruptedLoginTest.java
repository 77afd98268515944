/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a connection that the broker closes in the middle of its login, as it does for a client ID that another shard has. */
@Tag("slow")
public final class InterruptedLoginTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Closes the first OpenWire connection, and lets its login continue only afterward. */
    public static final class Interrupter implements ActiveMQServerPlugin {
        private ActiveMQServer server;
        private volatile boolean isDone;

        @Override
        public void registered(ActiveMQServer engine) {
            server = engine;
        }

        @Override
        public void afterCreateSession(ServerSession session) {
            var connection = session.getRemotingConnection();
            if (!isDone && connection.getProtocolName().equals("OPENWIRE")) {
                isDone = true;
                ClientConnections.fail(server, connection, "the test interrupts this login");
                await().atMost(PATIENCE).until(connection::isDestroyed);
            }
        }
    }

    @Test
    void openWireClientIdIsFreeAgain(@TempDir Path directory) throws Exception {
        var plugin = "<broker-plugin class-name='" + Interrupter.class.getName() + "'/></broker-plugins>";
        var shared = new SharedTenantNode(directory, xml -> xml.replace("</broker-plugins>", plugin));
        try {
            var user = shared.user("default", "");
            var uri = "tcp://127.0.0.1:" + shared.node.port(Port.CORE);
            assertThatThrownBy(() -> takeClientId(uri, user)).isInstanceOf(JMSException.class);

            await().atMost(PATIENCE)
                    .ignoreException(InvalidClientIDException.class)
                    .untilAsserted(() -> takeClientId(uri, user));
        } finally {
            shared.close();
        }
    }

    private static void takeClientId(String uri, SharedTenantNode.User user) throws JMSException {
        try (var connection = ClassicClient.at(uri).createConnection(user.id, SharedTenantNode.KEY)) {
            connection.setClientID("billing");
            connection.createSession(false, Session.AUTO_ACKNOWLEDGE).createTemporaryQueue();
        }
    }
}
