/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a queue browser sees all waiting messages, however slowly the client reads them. */
public final class BrowsingTest {
    private static final int MESSAGES = 500;
    private static final int BROWSES = 5;

    @TempDir
    Path home;

    @Test
    void browserListsAllMessagesOverEveryProtocol() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.create();
            engine.send(IntStream.range(0, MESSAGES).mapToObj(n -> "body " + n).toArray(String[]::new));

            // The small windows make the browsers run out of credit often.
            assertThat(browsed(new ActiveMQConnectionFactory(
                            "tcp://127.0.0.1:" + engine.port() + "?consumerWindowSize=5000")))
                    .containsOnly(MESSAGES);
            assertThat(browsed(new JmsConnectionFactory(
                            "amqp://127.0.0.1:" + engine.port() + "?jms.prefetchPolicy.queueBrowserPrefetch=10")))
                    .containsOnly(MESSAGES);
        }
    }

    private static int[] browsed(ConnectionFactory factory) throws Exception {
        var counts = new int[BROWSES];
        try (var connection =
                        factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
                var session = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
            connection.start();
            for (var i = 0; i < BROWSES; i++) {
                try (var browser = session.createBrowser(session.createQueue("orders"))) {
                    for (var seen = browser.getEnumeration(); seen.hasMoreElements(); seen.nextElement()) {
                        counts[i]++;
                    }
                }
            }
        }
        return counts;
    }
}
