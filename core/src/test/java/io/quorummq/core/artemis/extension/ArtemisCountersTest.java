/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the counters in Artemis' management API that the engine updates through private fields. */
final class ArtemisCountersTest {
    private static final int MESSAGES = 20;

    @Test
    void sessionsAndAuthorizedSendsAreCounted(@TempDir Path home) throws JMSException {
        try (var engine = TestEngine.inMemory(home);
                var connection = engine.core()) {
            engine.create();
            var server = engine.server();
            var sessions = server.getTotalSessionCount();

            var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            assertThat(server.getTotalSessionCount()).isGreaterThan(sessions);

            var producer = session.createProducer(session.createQueue(TestEngine.ORDERS.value()));
            var authorizations = server.getSecurityStore().getAuthorizationSuccessCount();
            for (var i = 0; i < MESSAGES; i++) {
                producer.send(session.createTextMessage("counted"));
            }
            assertThat(server.getSecurityStore().getAuthorizationSuccessCount())
                    .isGreaterThanOrEqualTo(authorizations + MESSAGES);
        }
    }
}
